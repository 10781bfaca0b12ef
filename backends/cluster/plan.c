/*
 * Plans a transaction: finds the changes that concern the cluster, and rejects those that the
 * cluster cannot apply.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/replica/peers.h"
#include "backends/cluster/cluster.h"
#include "backends/cluster/founding.h"
#include "backends/cluster/model/node_list.h"
#include "backends/cluster/shared_storage.h"
#include "backends/cluster/volumes.h"
#include "base/string_match.h"

bool cluster_is_for_manager(const struct change_set *changes)
{
    for (size_t i = 0; i < changes->count; i++)
        if (changes->changes[i].unit->list &&
            strcmp(changes->changes[i].unit->path, CLUSTER_TOP "/node") != 0)
            return true;
    return false;
}

bool cluster_is_for_nodes(const struct change_set *changes)
{
    for (size_t i = 0; i < changes->count; i++)
        if (!changes->changes[i].unit->list ||
            !strcmp(changes->changes[i].unit->path, CLUSTER_TOP "/node"))
            return true;
    return false;
}

/*
 * Reject changes to the cluster's nodes and resources if monitoring of the cluster is turned off
 * (`watch` is false).
 */
static enum outcome check_watched(const struct cluster *cluster, const struct change_set *changes,
                                  struct error *err)
{
    const struct lyd_node *top =
        lookup_container(cluster->backend->schema, changes->after, CLUSTER_TOP);
    bool watched = !top || leaf_flag(top, "watch");
    for (size_t i = 0; i < changes->count && !watched; i++)
        if (changes->changes[i].unit->list)
            return refuse(err, TAG_INVALID_VALUE, CLUSTER_TOP "/watch",
                          "A cluster that is not watched cannot be configured: set watch to true.");
    return DONE;
}

static enum outcome check_manager(const struct cluster *cluster, struct error *err)
{
    if (cluster_manager_runs(cluster))
        return DONE;
    return fail(err, TAG_OPERATION_FAILED, CLUSTER_TOP,
                "The resource manager of the cluster does not answer on this node, so that its "
                "configuration cannot be changed: start it first.");
}

/*
 * Reject configuration for an engine other than the one that runs on this node, because two cluster
 * managers would start the same resources.
 */
static enum outcome check_engine(const struct cluster *cluster, const struct change_set *changes,
                                 const struct cluster_engine *engine, struct error *err)
{
    const char *running =
        cluster->state && cluster_state_runs(cluster->state) ? cluster->state->engine : NULL;
    for (size_t i = 0; running && strcmp(running, engine->name) != 0 && i < changes->count; i++)
        if (changes->changes[i].unit->list)
            return refuse(err, TAG_IN_USE, CLUSTER_TOP "/engine",
                          "This configuration is for %s, and %s runs here: set engine to %s, or "
                          "stop it first.",
                          engine->name, running, running);
    return DONE;
}

static bool is_disabled(const struct cluster *cluster, const char *name)
{
    const struct cluster_resource *resource = cluster_resource_find(cluster->state, name);
    return resource && resource->disabled;
}

/*
 * Return the name of a resource in a resource group or clone that is running on any node, or NULL.
 * @param may_start Assume that the group's first resource is running, unless an operator has
 *     stopped it. A rollback sets this: nobody has checked the cluster before it, so a resource may
 *     be starting.
 */
static const char *find_running(const struct cluster *cluster, const struct lyd_node *group,
                                bool may_start)
{
    const char *first = leaf_value(group, "member/name");
    if (first && may_start && !is_disabled(cluster, first) &&
        !is_disabled(cluster, CLUSTER_STORAGE_DLM))
        return first;
    CHILDREN(group, "member", member) {
        const char *name = leaf_value(member, "name");
        const struct cluster_resource *resource = cluster_resource_find(cluster->state, name);
        if (resource && resource->place_count)
            return name;
    }
    return NULL;
}

/*
 * Return the name of a running storage resource that the commit removes, or NULL. Storage resources
 * are the cluster resources generated from the storage configuration. If there are several, prefer
 * the lock manager's, because stopping it stops the others too.
 */
static const char *find_removed(const struct backend_step *step, const struct change_set *changes)
{
    const char *running = NULL;
    for (size_t i = 0; i < changes->count; i++) {
        const struct change *change = &changes->changes[i];
        if (change->after ||
            snapshot_find(step->changes->before, change->unit, change->before->key))
            continue;
        const char *found = find_running(step->backend->data, change->before->node, step->rollback);
        if (found && (!running || !strcmp(found, CLUSTER_STORAGE_DLM)))
            running = found;
    }
    return running;
}

/*
 * Reject a change that removes running cluster resources generated from the storage configuration.
 * The resource manager stops removed resources in arbitrary order, so it could stop the lock
 * manager before the file systems that need it. A rollback is not rejected, but leaves these
 * resources in the cluster: stopping them would kill the processes that use their file systems.
 */
static enum outcome check_storage(struct backend_step *step, struct cluster_changes *changes)
{
    const char *running = find_removed(step, &changes->set);
    if (!running)
        return DONE;
    if (step->rollback) {
        cluster_changes_keep_storage(step->changes->before, running, changes);
        return DONE;
    }
    return refuse(&step->error, TAG_IN_USE, CLUSTER_STORAGE "/cluster-resources",
                  "The cluster's resource %s runs, and this removes it. Stop it first: "
                  "'noria call cluster resource %s stop'. With storage-dlm, all "
                  "others of storage stop.",
                  running, running);
}

/*
 * Check the cluster's resources against the replicated volumes, including those of other members.
 * Only new commits are checked. Rollbacks, restores and missed commits that this member applies
 * late are not.
 */
static enum outcome check_volumes(struct backend_step *step)
{
    const struct agent *agent = step->backend->agent;
    const bool grouped = replica_in_group(agent);
    const struct snapshot *whole = grouped ? replica_target(agent) : NULL;
    const struct cluster_volumes_change change = {.schema = agent->schema,
                                                  .changes = step->changes,
                                                  .before = whole ? agent->configured
                                                                  : step->changes->before,
                                                  .after = whole ? whole : step->changes->after,
                                                  .grouped = grouped,
                                                  .partial = grouped && !whole};
    if (step->rollback || step->ends_unconfirmed || step->keeps_data || replica_catches_up(agent))
        return DONE;
    return cluster_volumes_check(&change, &step->error);
}

/*
 * Check the list of cluster nodes. Only a new commit is checked, not a rollback, a restore or a
 * missed commit that this member applies late. In a device group, the check rejects a commit before
 * the other members have applied it.
 */
static enum outcome check_nodes(struct backend_step *step, const struct cluster_changes *plan)
{
    if (!cluster_is_for_nodes(&plan->set) || plan->peers.catches_up || step->rollback ||
        step->keeps_data ||
        cluster_engine_of(step->backend->data, plan->set.after)->engine->by_files)
        return DONE;
    return cluster_node_list_check(step->backend->schema, &plan->set, &step->error);
}

static bool has_only_volumes(const struct change_set *changes)
{
    for (size_t i = 0; i < changes->count; i++)
        if (!starts_with(changes->changes[i].unit->path, CLUSTER_VOLUMES))
            return false;
    return changes->count;
}

enum outcome cluster_check_change(const struct cluster *cluster, const struct cluster_changes *plan,
                                  struct error *err)
{
    const struct change_set *changes = &plan->set;
    const struct cluster_engine *engine = cluster_engine_of(cluster, changes->after)->engine;
    enum outcome outcome = check_watched(cluster, changes, err);
    if (outcome == DONE)
        outcome = check_engine(cluster, changes, engine, err);
    if (outcome == DONE && cluster_is_for_manager(changes) && !engine->by_files &&
        !plan->peers.spares_manager)
        outcome = check_manager(cluster, err);
    return outcome == DONE ? engine->check(cluster->backend->schema, changes, err) : outcome;
}

bool cluster_ends_watching(const struct backend_step *step)
{
    const struct cluster_changes *changes = step->plan;
    return step->ends_unconfirmed && changes->set.count &&
           check_watched(step->backend->data, &changes->set, NULL) != DONE;
}

bool cluster_has_nodes(const struct cluster *cluster, const struct snapshot *snapshot)
{
    return lookup_list(cluster->backend->schema, snapshot, CLUSTER_TOP "/node").count;
}

bool cluster_leaves_engine(const struct backend_step *step)
{
    const struct cluster *cluster = step->backend->data;
    return step->ends_unconfirmed && !cluster_has_nodes(cluster, step->changes->after) &&
           cluster_engine_of(cluster, step->changes->before)->engine->by_files &&
           !cluster_engine_of(cluster, step->changes->after)->engine->by_files;
}

/*
 * The engine has checked the change, so finish the prepare step. Nothing may block the rollback of
 * an unconfirmed commit, so errors are ignored there. The apply step then reports whatever the
 * cluster rejects.
 */
static void on_reviewed(void *arg, enum outcome outcome, struct error *err)
{
    struct backend_step *step = arg;
    if (outcome != DONE && !step->ends_unconfirmed)
        error_move(&step->error, err);
    step_done(step, step->ends_unconfirmed ? DONE : outcome);
}

static void review(struct backend_step *step, const struct cluster_changes *plan)
{
    const struct change_set *changes = &plan->set;
    const struct cluster *cluster = step->backend->data;
    const struct cluster_seat *seat = cluster_engine_of(cluster, changes->after);
    const bool interrupted = step == &cluster->undo.step;
    const struct cluster_review asked = {.changes = changes,
                                         .guarded = !step->ends_unconfirmed,
                                         .unconfirmed = step->unconfirmed,
                                         .ends_unconfirmed = step->ends_unconfirmed,
                                         .restores = step->keeps_data,
                                         .interrupted = interrupted,
                                         .peers = plan->peers,
                                         .base = interrupted ? cluster->undo.left.base : NULL,
                                         .done = on_reviewed,
                                         .arg = step};
    if (seat->watcher && seat->engine->review)
        seat->engine->review(seat->watcher, &asked);
    else
        step_done(step, DONE);
}

/*
 * Compute the set of changes to the cluster, and store it in `step->plan`. The set may be empty,
 * since a change of the storage configuration need not affect the cluster.
 */
static enum outcome find_changes(struct backend_step *step)
{
    struct cluster_changes *changes = xcalloc(1, sizeof(*changes));
    step->plan = changes;
    return cluster_changes_begin(step->backend->schema, step->changes->before, step->changes->after,
                                 changes, &step->error);
}

static void check_plan(struct backend_step *step, enum outcome outcome)
{
    struct cluster *cluster = step->backend->data;
    struct cluster_changes *changes = step->plan;
    if (outcome == DONE && changes->set.count && cluster->undo.busy && step != &cluster->undo.step)
        outcome = fail(&step->error, TAG_IN_USE, CLUSTER_TOP,
                       "The agent is taking back a change of the cluster that was not finished "
                       "before its start: commit again in a minute.");
    if (outcome == DONE && changes->set.count && cluster->restoring.busy)
        outcome = fail(&step->error, TAG_IN_USE, CLUSTER_TOP,
                       "The agent is building the new cluster: commit again in a minute.");
    if (outcome == DONE)
        outcome = check_storage(step, changes);
    bool matters = outcome == DONE && changes->set.count && !cluster_ends_watching(step) &&
                   !cluster_leaves_engine(step);
    cluster_drift_hold(cluster);
    if (matters) {
        changes->peers = cluster_peers_find(step);
        outcome = cluster_founding_plan(step);
    }
    if (matters && outcome == DONE)
        outcome = check_nodes(step, changes);
    if (matters && outcome == DONE)
        outcome = cluster_check_change(cluster, changes, &step->error);
    if (matters && outcome == DONE)
        review(step, changes);
    else
        step_done(step, outcome);
}

void cluster_plan(struct backend_step *step)
{
    check_plan(step, find_changes(step));
}

static bool passes(void *arg)
{
    const struct backend_step *step = arg;
    const struct cluster *cluster = step->backend->data;
    const struct change_set *changes = &((const struct cluster_changes *)step->plan)->set;
    if (!cluster_is_for_manager(changes) || cluster_leaves_engine(step) ||
        cluster_engine_of(cluster, changes->after)->engine->by_files)
        /* Only pacemaker's answer tells whether a single node is corosync's sample. */
        return cluster->state->membership != CLUSTER_SERVICE_UNKNOWN &&
               (cluster->state->node_count != 1 ||
                cluster->state->manager != CLUSTER_SERVICE_UNKNOWN);
    return cluster_manager_runs(cluster) && (step->rollback || !find_removed(step, changes));
}

static void proceed(void *step)
{
    check_plan(step, DONE);
}

void cluster_prepare(struct backend *backend, struct backend_step *step)
{
    struct cluster *cluster = backend->data;
    enum outcome outcome = check_volumes(step);
    if (outcome != DONE || has_only_volumes(step->changes)) {
        step_done(step, outcome); /* step->plan stays NULL, so apply does nothing. */
        return;
    }
    outcome = find_changes(step);
    if (outcome != DONE || !((struct cluster_changes *)step->plan)->set.count) {
        check_plan(step, outcome);
        return;
    }
    cluster->preparing = (struct cluster_waiter){
        .passes = passes, .proceed = proceed, .arg = step, .configures = true};
    cluster_wait(cluster, &cluster->preparing);
}

void cluster_release(struct backend *backend, void *plan)
{
    struct cluster *cluster = backend->data;
    if (!plan)
        return;
    cluster_drift_resume(cluster);
    cluster_observe(cluster);
    snapshot_unref(cluster->applied);
    cluster->applied = NULL;
    cluster_changes_end(plan);
    free(plan);
}
