#include "backends/cluster/founding.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "agent/replica/peers.h"
#include "backends/cluster/cluster.h"
#include "backends/cluster/model/area.h"
#include "backends/cluster/shared_storage.h"
#include "base/file.h"
#include "base/state_folder.h"

/*
 * How long to wait for all nodes to come online. pacemaker itself already waits 20 s for a
 * coordinator before it elects one.
 */
#define ONLINE_MS 90000

#define NOTE_FILE "cluster-first-commit"

struct founding {
    struct backend_step *step;
    struct cluster_waiter waiter;
    struct error failure; /* The original error, kept while the nodes are reverted. */
    void (*done)(void *step, enum outcome outcome, struct error *err);
};

/*
 * Return whether an earlier commit that was to create the cluster was left half done, because an
 * agent crashed during the commit and left the cluster software running on its node.
 */
static bool is_half_built(const struct cluster *cluster, const struct cluster_changes *plan)
{
    return plan->peers.grouped && cluster_manager_runs(cluster) &&
           !cluster->state->resource_count && cluster_find_absent(cluster, plan->set.after);
}

enum outcome cluster_founding_plan(struct backend_step *step)
{
    const struct agent *agent = step->backend->agent;
    const struct cluster *cluster = step->backend->data;
    struct cluster_changes *plan = step->plan;
    const struct entry_list nodes =
        lookup_list(agent->schema, plan->set.after, CLUSTER_TOP "/node");
    /*
     * The commit does not create a new cluster if agent->configured has nodes already, as when this
     * member joins the group's existing cluster.
     */
    if (!nodes.count || cluster_has_nodes(cluster, agent->configured) || step->ends_unconfirmed ||
        !cluster_is_for_manager(&plan->set) ||
        cluster_engine_of(cluster, plan->set.after)->engine->by_files)
        return DONE;
    plan->defers_resources = plan->peers.catches_up && plan->peers.spares_manager;
    if (plan->peers.catches_up || !cluster->state)
        return DONE;
    const char *unreached = NULL;
    for (size_t i = 0; nodes.count > 1 && i < nodes.count; i++)
        if (!replica_reaches(agent, leaf_value(nodes.entries[i]->node, "name")))
            unreached = leaf_value(nodes.entries[i]->node, "name");
    if (cluster_state_runs(cluster->state) &&
        (unreached || step->unconfirmed || !is_half_built(cluster, plan)))
        return DONE;
    plan->peers.founds = plan->peers.spares_manager = true;
    if (!unreached && !step->unconfirmed)
        return DONE;
    if (step->keeps_data && !step->unconfirmed && !plan->peers.grouped) {
        plan->peers.founds = false;
        plan->defers_resources = true;
        return DONE;
    }
    if (unreached && plan->peers.grouped)
        return refuse(&step->error, TAG_OPERATION_FAILED, CLUSTER_TOP,
                      "The cluster does not run yet, and its node %s takes no part in this commit. "
                      "Commit again when 'noria group' shows that member in sync, or commit the "
                      "nodes first.",
                      unreached);
    return refuse(&step->error, TAG_OPERATION_FAILED, CLUSTER_TOP,
                  "The cluster does not run yet. Commit its nodes first, on each of them, and then "
                  "its resources and options. One commit does both only without --confirm, and if "
                  "all nodes take part as members of a device group.");
}

enum part { NODES, RESOURCES };

static void configure(struct founding *founding, enum part part, bool back,
                      void (*done)(void *arg, enum outcome outcome, struct error *err))
{
    const struct cluster_changes *plan = founding->step->plan;
    const struct cluster_seat *seat =
        cluster_engine_of(founding->step->backend->data, plan->set.after);
    struct cluster_peers peers = plan->peers;
    peers.spares_manager = part == NODES;
    peers.spares_nodes = part == RESOURCES;
    seat->engine->configure(seat->watcher, &plan->set, back, peers, done, founding);
}

static void finish(void *arg, enum outcome outcome, struct error *err)
{
    struct founding *founding = arg;
    const bool failed = founding->failure.outcome != DONE;
    if (failed && outcome != DONE) {
        log_error(AREA_CLUSTER, "%s", error_message(err));
        founding->failure.tag = TAG_ROLLBACK_FAILED;
    }
    founding->done(founding->step, failed ? FAILED : outcome, failed ? &founding->failure : err);
    error_clear(&founding->failure);
    free(founding);
}

static void end_cluster(void *arg, enum outcome outcome, struct error *err)
{
    struct founding *founding = arg;
    if (outcome != DONE)
        error_move(&founding->failure, err);
    configure(founding, NODES, true, finish);
}

static void on_written(void *founding, enum outcome outcome, struct error *err)
{
    if (outcome == DONE)
        finish(founding, outcome, err);
    else
        end_cluster(founding, outcome, err);
}

const char *cluster_find_absent(const struct cluster *cluster, const struct snapshot *configuration)
{
    EACH_ENTRY(cluster->backend->schema, configuration, CLUSTER_TOP "/node", entry) {
        const char *name = leaf_value(entry->node, "name");
        const struct cluster_node *node = cluster_node_find(cluster->state, name);
        if (!node || !cluster->state->coordinator || node->state < CLUSTER_NODE_ONLINE ||
            node->state == CLUSTER_NODE_UNCLEAN)
            return name;
    }
    return NULL;
}

static const char *find_absent(const struct founding *founding)
{
    return cluster_find_absent(founding->step->backend->data, founding->step->changes->after);
}

static bool is_given_up(const struct founding *founding)
{
    const struct agent *agent = founding->step->backend->agent;
    return agent->ending || replica_has_given_up(agent);
}

/*
 * Return whether to stop waiting for the new cluster's nodes to come online. Even if the commit has
 * been aborted, wait until there is a coordinator: pacemaker exits only after its first election,
 * and may miss a stop request during its start.
 */
static bool ends_waiting(void *arg)
{
    const struct founding *founding = arg;
    const struct cluster *cluster = founding->step->backend->data;
    return !find_absent(founding) ||
           (is_given_up(founding) && cluster->state && cluster->state->coordinator);
}

static void write_resources(void *founding)
{
    const char *absent = find_absent(founding);
    struct error err = {0};
    if (is_given_up(founding))
        end_cluster(founding,
                    fail(&err, TAG_OPERATION_FAILED, CLUSTER_TOP,
                         "An agent has ended or dropped out while the new cluster was starting. "
                         "Commit again."),
                    &err);
    else if (absent)
        end_cluster(founding,
                    fail(&err, TAG_OPERATION_FAILED, CLUSTER_TOP "/node",
                         "Node %s has not joined the new cluster within %d seconds. Check the "
                         "addresses of its links, and the log of corosync.",
                         absent, ONLINE_MS / 1000),
                    &err);
    else
        configure(founding, RESOURCES, false, on_written);
}

static void on_started(void *arg, enum outcome outcome, struct error *err)
{
    struct founding *founding = arg;
    founding->waiter = (struct cluster_waiter){.passes = ends_waiting,
                                               .proceed = write_resources,
                                               .arg = founding,
                                               .patience_ms = ONLINE_MS};
    if (outcome == DONE)
        cluster_wait(founding->step->backend->data, &founding->waiter);
    else
        finish(founding, outcome, err);
}

void cluster_founding_run(struct backend_step *step, bool back,
                          void (*done)(void *step, enum outcome outcome, struct error *err))
{
    struct founding *founding = xmalloc(sizeof(*founding));
    *founding = (struct founding){.step = step, .done = done};
    configure(founding, back ? RESOURCES : NODES, back, back ? end_cluster : on_started);
}

/*
 * The marker file, which exists while the commit that configures the cluster's first nodes is
 * unfinished.
 */

static bool change_note(int folder, const char *data, size_t size)
{
    return data ? file_replace(folder, NOTE_FILE, NOTE_FILE ".new", data, size)
                : file_remove(folder, NOTE_FILE);
}

static void set_note(struct cluster *cluster, bool noted)
{
    cluster->founding.noted = noted;
    cluster->founding.unfinished = cluster->founding.unfinished && noted;
    if (!state_folder_change(cluster->backend->agent->options.state_dir, NOTE_FILE, "\n", noted,
                             change_note))
        log_warning(AREA_CLUSTER, "cannot store whether the cluster's first commit has ended: %s",
                    state_folder_strerror(errno));
}

void cluster_founding_note(const struct backend_step *step)
{
    struct cluster *cluster = step->backend->data;
    const struct cluster_changes *plan = step->plan;
    if (!cluster_has_nodes(cluster, step->backend->agent->configured) &&
        cluster_has_nodes(cluster, step->changes->after) && !step->rollback &&
        !plan->peers.catches_up)
        set_note(cluster, true);
}

/*
 * After a transaction, remove the marker file that records an unfinished first commit of the
 * cluster, if that commit is over. An interrupted first commit is over when a later commit
 * configures nodes, or when the operator abandons the cluster by stopping it and making another
 * commit.
 */
static void on_transaction(void *arg, const struct change_set *changes)
{
    struct cluster *cluster = arg;
    const struct agent *agent = cluster->backend->agent;
    if (!cluster->founding.noted || cluster->drift.commits || agent->ending)
        return;
    const bool given_up =
        changes && !(cluster->state && cluster->state->engine) && !cluster_daemon_lives();
    if (cluster->founding.unfinished && !given_up && !cluster_has_nodes(cluster, agent->running))
        return;
    set_note(cluster, false);
    cluster_observe(cluster);
}

void cluster_founding_open(struct cluster *cluster, const struct snapshot *running)
{
    struct cluster_founding *founding = &cluster->founding;
    const struct agent *agent = cluster->backend->agent;
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/" NOTE_FILE, agent->options.state_dir);
    founding->noted = founding->unfinished = !access(path, F_OK);
    if (founding->noted && cluster_has_nodes(cluster, running))
        set_note(cluster, false);
    founding->follower = (struct transactions_follower){.ended = on_transaction, .arg = cluster};
    transactions_follow(agent->transactions, &founding->follower);
}

void cluster_founding_close(struct cluster *cluster)
{
    transactions_unfollow(cluster->backend->agent->transactions, &cluster->founding.follower);
}
