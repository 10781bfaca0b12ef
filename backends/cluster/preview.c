/*
 * Implements the rpc preview-changes, which predicts what the cluster would do if the candidate
 * were committed.
 */
#include <stdio.h>
#include <stdlib.h>

#include "agent/core/agent.h"
#include "agent/core/state.h"
#include "agent/datastore/lookup.h"
#include "agent/datastore/member_rows.h"
#include "agent/replica/peers.h"
#include "agent/transaction/effective.h"
#include "agent/transaction/gate.h"
#include "agent/transaction/private_candidates.h"
#include "agent/transaction/transaction.h"
#include "backends/cluster/cluster.h"
#include "backends/cluster/effects.h"
#include "backends/cluster/interruptions.h"
#include "backends/cluster/judge.h"
#include "backends/cluster/preview_reply.h"
#include "backends/cluster/shared_storage.h"
#include "backends/cluster/volumes.h"
#include "base/string_match.h"

/* A pending preview request. */
struct asked {
    struct backend_call *call;
    bool for_commit;
    bool restores; /* The candidate datastore was loaded from an earlier configuration revision. */
    /* After the commit, this machine is not in the cluster's node list. */
    bool elsewhere;
    const char **joining; /* The new nodes that the commit starts. The struct owns the array. */
    struct cluster_restarts restarts;
    /*
     * The dry run of the commit. This struct owns its snapshots, which include the configuration of
     * all members of the device group.
     */
    struct transaction_request validation;
    struct cluster_changes changes;
    struct cluster_waiter waiter;
};

static void asked_free(struct asked *asked)
{
    cluster_changes_end(&asked->changes);
    free((void *)asked->joining);
    free(asked->restarts.list);
    snapshot_unref(asked->validation.base);
    snapshot_unref(asked->validation.target);
    free(asked);
}

/*
 * Return whether a predicted action interrupts a service. An action on a fencing device does not,
 * since the device serves no clients.
 */
static bool interrupts(const struct cluster *cluster, const struct cluster_move *move)
{
    if (cluster_action_is_harmless(move->action))
        return false;
    const struct cluster_resource *resource = cluster_resource_find(cluster->state, move->resource);
    return !resource || !resource->agent || !starts_with(resource->agent, "stonith:");
}

/* Tracks the actions that have been added to the reply so far. */
struct rows {
    struct backend_call *call;
    size_t count;
    bool interrupted;
};

static void put_move(struct rows *rows, const struct cluster_move *move)
{
    char number[24];
    snprintf(number, sizeof(number), "%zu", ++rows->count);
    struct lyd_node *row = state_add_row(rows->call->reply, "action", number, NULL);
    state_add(row, "resource", move->resource);
    state_add(row, "action", move->action);
    state_add(row, move->resource ? "from" : "node", move->from);
    state_add(row, "to", move->to);
    rows->interrupted = rows->interrupted || interrupts(rows->call->backend->data, move);
}

/*
 * Add a "restart" action to the reply for each node that runs a replicated volume's cluster
 * resource. The cluster manager cannot predict this restart, because Noria's volume backend
 * performs it.
 */
static void put_restart(struct rows *rows, const struct cluster_restart *restart)
{
    const char *name = restart->resource;
    const struct cluster *cluster = rows->call->backend->data;
    const struct cluster_resource *resource = cluster_resource_find(cluster->state, name);
    for (size_t i = 0; resource && i < resource->place_count; i++) {
        const struct cluster_place *place = &resource->places[i];
        if ((place->state == CLUSTER_RESOURCE_STARTED ||
             place->state == CLUSTER_RESOURCE_PROMOTED) &&
            (!*restart->node || sharing_same_node(restart->node, place->node)))
            put_move(rows, &(struct cluster_move){name, "restart", place->node, place->node});
    }
}

static bool takes_down(const struct asked *asked)
{
    return child_node(asked->call->reply, CLUSTER_TAKEN_DOWN);
}

static void put_moves(const struct asked *asked, const struct cluster_move *moves, size_t count)
{
    struct backend_call *call = asked->call;
    struct rows rows = {.call = call, .interrupted = takes_down(asked)};
    for (size_t i = 0; i < count; i++)
        put_move(&rows, &moves[i]);
    for (size_t i = 0; i < asked->restarts.count; i++)
        put_restart(&rows, &asked->restarts.list[i]);
    if (rows.interrupted && leaf_is(call->request, "for-commit", "true"))
        state_add(call->reply, "interrupts", "true");
    if (!rows.count && !rows.interrupted)
        state_add(call->reply, "outcome", "No resource would start, stop or move.");
}

static void on_missing_agent(void *arg, const char *resource, const char *agent)
{
    struct asked *asked = arg;
    cluster_reply_warn_of_agent(asked->call, resource, agent);
}

static enum outcome put_warnings(struct asked *asked, const struct cluster_move *moves,
                                 size_t count, struct error *err)
{
    for (size_t i = 0; i < count; i++)
        if (moves[i].resource && moves[i].to &&
            cluster_reply_check_volume(asked->call, asked->validation.target, moves[i].resource,
                                       moves[i].to, NULL) != DONE)
            return fail_memory(err);
    return DONE;
}

static void on_answer(void *arg, enum outcome outcome, const struct cluster_move *moves,
                      size_t count, struct error *err)
{
    struct asked *asked = arg;
    struct backend_call *call = asked->call;
    if (outcome == DONE)
        outcome = put_warnings(asked, moves, count, err);
    const bool unknown = outcome == FAILED && asked->for_commit;
    if (outcome == DONE)
        put_moves(asked, moves, count);
    else if (unknown)
        state_add(call->reply, "unknown", error_message(err));
    else
        error_move(&call->error, err);
    error_clear(err);
    asked_free(asked);
    call_done(call, unknown ? DONE : outcome);
}

/*
 * Work out which changes to the cluster this member would apply, given a change of the whole
 * running datastore.
 */
static enum outcome find_changes(struct asked *asked, const struct change_set *all,
                                 struct error *err)
{
    const struct agent *agent = asked->call->backend->agent;
    const struct cluster *cluster = asked->call->backend->data;
    struct snapshot *own = NULL;
    enum outcome outcome = effective_follow(transactions_view(agent->transactions), all,
                                            agent->intended, false, &own, err);
    if (outcome != DONE)
        return outcome;
    asked->elsewhere = cluster_has_nodes(cluster, all->after) && !cluster_has_nodes(cluster, own);
    outcome = cluster_changes_begin(agent->schema, asked->elsewhere ? all->before : agent->intended,
                                    asked->elsewhere ? all->after : own, &asked->changes, err);
    snapshot_unref(own);
    return outcome;
}

/*
 * In a device group, check the volumes of all members. The dry run of the commit sees only those of
 * this member.
 */
static enum outcome check_volumes(const struct asked *asked, const struct change_set *all,
                                  struct error *err)
{
    const struct agent *agent = asked->call->backend->agent;
    const struct cluster_volumes_change change = {.schema = agent->schema,
                                                  .changes = all,
                                                  .before = all->before,
                                                  .after = all->after,
                                                  .grouped = true};
    return replica_in_group(agent) && !asked->restores ? cluster_volumes_check(&change, err) : DONE;
}

static bool changes_nothing(const struct asked *asked)
{
    return !asked->changes.set.count && !asked->restarts.count;
}

/*
 * Compute the changes from running to the candidate. The candidate is validated first, since it may
 * be incomplete.
 */
static enum outcome compare(struct asked *asked, struct error *err)
{
    struct agent *agent = asked->call->backend->agent;
    enum rollback_kind rollback;
    AUTO_SNAPSHOT struct snapshot *candidate = candidate_preview(asked->call, &rollback);
    struct transaction_request *validation = &asked->validation;
    CLEANUP(change_set_free) struct change_set all = {0};
    asked->restores = rollback != ROLLBACK_NONE;
    validation->rollback = rollback;
    validation->base = snapshot_ref(agent->configured);
    enum outcome outcome = member_rows_settle(agent->schema, validation->base, &candidate, err);
    if (outcome == DONE)
        outcome = transaction_validate(agent->schema, validation->base, candidate,
                                       &validation->target, err);
    if (outcome == DONE) {
        change_set_make(validation->base, validation->target, &all);
        outcome = find_changes(asked, &all, err);
    }
    if (outcome == DONE)
        outcome = check_volumes(asked, &all, err);
    if (outcome == DONE)
        outcome =
            cluster_interruptions_add(asked->call, &all, asked->restores, &asked->restarts, err);
    return outcome;
}

/*
 * Find the nodes on which the commit would start the cluster. A commit that changes the node list
 * or corosync's settings starts the cluster on every node to which the commit is replicated. If a
 * new node will not receive the commit, add a warning to the reply.
 */
static void find_joining(struct asked *asked)
{
    const struct backend *backend = asked->call->backend;
    const struct cluster *cluster = backend->data;
    const struct entry_list nodes =
        lookup_list(backend->schema, asked->changes.after, CLUSTER_TOP "/node");
    const char **next = asked->joining = (const char **)xcalloc(nodes.count + 1, sizeof(*next));
    for (size_t i = 0; i < nodes.count && cluster_is_for_nodes(&asked->changes.set); i++) {
        const char *name = leaf_value(nodes.entries[i]->node, "name");
        const struct cluster_node *node = cluster_node_find(cluster->state, name);
        if ((!node || node->member != CLUSTER_YES) && replica_reaches(backend->agent, name))
            *next++ = name;
        else if (!node)
            state_add(asked->call->reply, "fenced-unless-started", name);
    }
}

static bool passes(void *arg)
{
    const struct asked *asked = arg;
    return cluster_manager_runs(asked->call->backend->data);
}

static enum outcome check_request(struct asked *asked, const char *without, struct error *err)
{
    const struct cluster *cluster = asked->call->backend->data;
    if (asked->elsewhere)
        return fail(err, TAG_OPERATION_FAILED, NULL,
                    "Only a node of the cluster has a preview, and this member is none.");
    if (!cluster_manager_runs(cluster))
        return fail(err, TAG_OPERATION_FAILED, NULL,
                    "The resource manager of the cluster does not answer on this node.");
    if (without && !cluster_node_find(cluster->state, without))
        return refuse(err, TAG_INVALID_VALUE, NULL, "The cluster has no node %s.", without);
    return cluster_check_change(cluster, &asked->changes, err);
}

/* Return whether the commit certainly does not affect a running cluster. */
static bool is_harmless(const struct asked *asked)
{
    const struct agent *agent = asked->call->backend->agent;
    const struct cluster *cluster = asked->call->backend->data;
    const bool shared = replica_in_group(agent) && cluster_has_nodes(cluster, agent->configured);
    return changes_nothing(asked) || (!shared && !cluster_manager_runs(cluster));
}

/* Return whether the candidate configures the first nodes of a cluster that is not running yet. */
static bool starts_cluster(const struct asked *asked)
{
    const struct backend *backend = asked->call->backend;
    const struct cluster *cluster = backend->data;
    return !asked->elsewhere && cluster->state && !cluster->state->engine &&
           !cluster_has_nodes(cluster, backend->agent->configured) &&
           cluster_has_nodes(cluster, asked->changes.after);
}

/*
 * Return whether the preview involves no cluster: none runs here, and neither the commit nor the
 * request concerns one.
 */
static bool is_without_cluster(const struct asked *asked)
{
    const struct cluster *cluster = asked->call->backend->data;
    return cluster->state && !cluster->state->engine && changes_nothing(asked) &&
           !cluster_is_configured(asked->call->backend->schema, asked->validation.target) &&
           !leaf_value(asked->call->request, "without-node");
}

/* Return whether the reply can be given without querying the cluster. */
static bool is_answered(const struct asked *asked)
{
    const struct cluster *cluster = asked->call->backend->data;
    if (asked->for_commit)
        return is_harmless(asked);
    return starts_cluster(asked) || is_without_cluster(asked) ||
           (takes_down(asked) && changes_nothing(asked) && !cluster_manager_runs(cluster));
}

static void ask(void *arg)
{
    struct asked *asked = arg;
    struct backend_call *call = asked->call;
    struct cluster *cluster = call->backend->data;
    const char *without = leaf_value(call->request, "without-node");
    struct error err = {0};
    if (is_answered(asked)) {
        if (asked->for_commit && takes_down(asked))
            state_add(call->reply, "interrupts", "true");
        if (!asked->for_commit && starts_cluster(asked))
            state_add(
                call->reply, "outcome",
                "This commit starts the cluster. Only a running cluster can tell where resources "
                "would run.");
        if (!asked->for_commit && is_without_cluster(asked) && !takes_down(asked))
            state_add(call->reply, "outcome",
                      "No cluster runs here, and no volume would be taken down.");
        asked_free(asked);
        call_done(call, DONE);
        return;
    }
    const enum outcome outcome = check_request(asked, without, &err);
    if (outcome != DONE) {
        on_answer(asked, outcome, NULL, 0, &err);
        return;
    }
    find_joining(asked);
    const struct cluster_question question = {
        .changes = &asked->changes.set,
        .without = without,
        .joining = asked->joining,
        .restores = asked->restores,
        .peers = cluster_peers_foresee(call->backend, asked->changes.after),
        .lacks_agent = on_missing_agent,
        .done = on_answer,
        .arg = asked};
    cluster->engine->preview(cluster->watcher, &question);
}

static void wait_for_cluster(struct asked *asked)
{
    if (asked->for_commit && changes_nothing(asked))
        ask(asked);
    else
        cluster_wait(asked->call->backend->data, &asked->waiter);
}

/*
 * Called when the dry run of the commit ends. Abort the preview only if the dry run rejected the
 * configuration. Any other failure may be temporary, and need not recur in the real commit.
 */
static void on_validated(struct transaction_request *request, enum outcome outcome, bool stale,
                         struct error *err)
{
    if (outcome == REFUSED && !stale)
        on_answer(request->arg, outcome, NULL, 0, err);
    else
        wait_for_cluster(request->arg);
}

/*
 * Start a dry run of the commit. If any backend on this node rejects the commit, the preview
 * reports that error instead of a prediction.
 */
static void validate(struct asked *asked)
{
    struct transaction_request *request = &asked->validation;
    request->only_check = request->recovery = true;
    request->user = "-";
    request->protocol = "validate";
    request->finished = on_validated;
    request->arg = asked;
    transactions_submit(asked->call->backend->agent->transactions, request);
}

void cluster_preview(struct backend *backend, struct backend_call *call)
{
    struct asked *asked = xmalloc(sizeof(*asked));
    struct error err = {0};
    *asked = (struct asked){
        .call = call,
        .for_commit = leaf_is(call->request, "for-commit", "true"),
        .waiter = {.passes = passes, .proceed = ask, .arg = asked, .configures = true}};
    const enum outcome outcome = compare(asked, &err);
    if (outcome != DONE)
        on_answer(asked, outcome, NULL, 0, &err);
    else if (changes_nothing(asked) && !takes_down(asked) && asked->for_commit)
        ask(asked);
    else
        validate(asked);
}
