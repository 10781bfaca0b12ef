/*
 * The rpc preview-changes: what a commit of the candidate would have the cluster do.
 */
#include <stdio.h>
#include <stdlib.h>

#include "agent/core/agent.h"
#include "agent/transaction/candidate.h"
#include "agent/transaction/transaction.h"
#include "backends/cluster/cluster.h"
#include "backends/cluster/shared_storage.h"

/* A question on its way. */
struct asked {
    struct backend_call *call;
    struct snapshot *running, *valid;
    struct cluster_changes changes;
    struct cluster_waiter waiter;
};

static void asked_free(struct asked *asked)
{
    cluster_changes_end(&asked->changes);
    snapshot_unref(asked->running);
    snapshot_unref(asked->valid);
    free(asked);
}

static void put(struct lyd_node *row, const char *leaf, const char *value)
{
    if (row && value)
        lyd_new_term(row, NULL, leaf, value, 1, NULL);
}

static void on_answer(void *arg, enum outcome outcome, const struct cluster_move *moves,
                      size_t count, struct error *err)
{
    struct asked *asked = arg;
    struct backend_call *call = asked->call;
    for (size_t i = 0; i < count; i++) {
        struct lyd_node *row = NULL;
        char number[24];
        snprintf(number, sizeof(number), "%zu", i + 1);
        lyd_new_list(call->reply, NULL, "action", 1, &row, number);
        put(row, "resource", moves[i].resource);
        put(row, "action", moves[i].action);
        put(row, "from", moves[i].from);
        put(row, "to", moves[i].to);
    }
    if (outcome == DONE && !count)
        put(call->reply, "outcome", "No resource would start, stop or move.");
    if (outcome != DONE)
        error_move(&call->error, err);
    asked_free(asked);
    call_done(call, outcome);
}

/* What differs between running and the candidate, which may be work in progress. */
static enum outcome compare(struct agent *agent, struct asked *asked, struct error *err)
{
    struct snapshot *candidate = candidate_show(agent->candidate);
    asked->running = agent_running(agent);
    enum outcome outcome =
        transaction_validate(agent->schema, asked->running, candidate, &asked->valid, err);
    snapshot_unref(candidate);
    return outcome == DONE ? cluster_changes_begin(agent->schema, asked->running, asked->valid,
                                                   &asked->changes, err)
                           : outcome;
}

static bool passes(void *arg)
{
    const struct asked *asked = arg;
    return cluster_manager_runs(asked->call->backend->data);
}

static void ask(void *arg)
{
    struct asked *asked = arg;
    struct backend_call *call = asked->call;
    struct cluster *cluster = call->backend->data;
    const char *without = leaf_value(call->request, "without-node");
    enum outcome outcome = DONE;
    if (!cluster_manager_runs(cluster))
        outcome = fail(&call->error, TAG_OPERATION_FAILED, NULL,
                       "The resource manager of the cluster does not answer on this node.");
    if (outcome == DONE && without && !cluster_node_find(cluster->state, without))
        outcome =
            refuse(&call->error, TAG_INVALID_VALUE, NULL, "The cluster has no node %s.", without);
    if (outcome == DONE)
        outcome = compare(call->backend->agent, asked, &call->error);
    if (outcome == DONE)
        outcome = cluster_check_change(cluster, &asked->changes, &call->error);
    if (outcome != DONE) {
        asked_free(asked);
        call_done(call, outcome);
        return;
    }
    struct cluster_question question = {.changes = &asked->changes.set,
                                        .without = without,
                                        .peers = cluster_peers_foresee(call->backend, asked->valid),
                                        .done = on_answer,
                                        .arg = asked};
    cluster->engine->preview(cluster->watcher, &question);
}

void cluster_preview(struct backend *backend, struct backend_call *call)
{
    struct asked *asked = malloc(sizeof(*asked));
    if (!asked) {
        call_done(call, fail_memory(&call->error));
        return;
    }
    *asked =
        (struct asked){.call = call, .waiter = {.passes = passes, .proceed = ask, .arg = asked}};
    cluster_wait(backend->data, &asked->waiter);
}
