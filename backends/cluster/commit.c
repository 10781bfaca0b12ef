/*
 * Applies configuration changes to the cluster.
 *
 * Only what a commit changes is written to the cluster, never the whole configuration. The reason
 * is that all nodes share one cluster configuration, and this node's stored copy may lack changes
 * that were committed through another node's agent.
 */
#include "agent/datastore/lookup.h"
#include "agent/steering/standing.h"
#include "backends/cluster/cluster.h"
#include "backends/cluster/founding.h"
#include "backends/cluster/shared_storage.h"
#include "backends/cluster/volumes.h"

/*
 * Return whether applying a change might start the resource manager on this node. It cannot if only
 * resources change, and this node leaves that work to other members of the group.
 */
static bool may_start_manager(const struct backend_step *step)
{
    const struct cluster_changes *plan = step->plan;
    return cluster_is_for_nodes(&plan->set) || !plan->peers.spares_manager ||
           cluster_engine_of(step->backend->data, plan->set.after)->engine->by_files;
}

/*
 * Finish an apply or revert step. If the cluster has rejected the change, the backend too keeps
 * using the configuration from before the step.
 */
static void end_change(struct backend_step *step, enum outcome outcome, bool back)
{
    struct cluster *cluster = step->backend->data;
    const struct change_set *changes = &((struct cluster_changes *)step->plan)->set;
    const bool undone = back == (outcome == DONE);
    if (changes->count) {
        snapshot_unref(cluster->applied);
        cluster->applied = snapshot_ref(undone ? step->changes->before : step->changes->after);
        cluster_watch(cluster, cluster->applied);
    }
    if (changes->count && !back && !step->ends_unconfirmed && outcome == DONE &&
        cluster_has_nodes(cluster, changes->after) && !cluster_manager_runs(cluster) &&
        may_start_manager(step))
        cluster_expect_manager(cluster);
    if (changes->count && !back && outcome == DONE && step->error.outcome == DONE &&
        !cluster->undo.left.count)
        backend_report_restored(step->backend);
    step_done(step, outcome);
}

static void on_configured(struct backend_step *step, enum outcome outcome, struct error *err,
                          bool back)
{
    if (outcome != DONE)
        error_move(&step->error, err);
    end_change(step, step->ends_unconfirmed && !back ? DONE : outcome, back);
}

static void on_applied(void *arg, enum outcome outcome, struct error *err)
{
    on_configured(arg, outcome, err, false);
}

static void on_reverted(void *arg, enum outcome outcome, struct error *err)
{
    on_configured(arg, outcome, err, true);
}

static void change(struct cluster *cluster, struct backend_step *step, bool back)
{
    const struct cluster_changes *plan = step->plan;
    const struct change_set *changes = &plan->set;
    const struct cluster_seat *seat = cluster_engine_of(cluster, changes->after);
    if (changes->count)
        cluster_watch(cluster, back ? changes->before : changes->after);
    if (plan->peers.founds && !plan->peers.after && seat->watcher)
        cluster_founding_run(step, back, back ? on_reverted : on_applied);
    else if (changes->count && seat->watcher && !cluster_leaves_engine(step))
        seat->engine->configure(seat->watcher, changes, back, plan->peers,
                                back ? on_reverted : on_applied, step);
    else
        end_change(step, DONE, back);
}

/* The cluster stops a resource that a rollback deletes. That must not end the volume's service. */
static void tell_returned(const struct backend_step *step, bool returns)
{
    const struct schema *schema = step->backend->schema;
    const struct change_set *changes = step->changes;
    EACH_ENTRY(schema, changes->after, CLUSTER_VOLUME, entry) {
        const char *name = leaf_value(entry->node, "name");
        standing_set(step->backend->agent, STANDING_RETURNED, name,
                     returns && !child_node(entry->node, "cluster-manager") &&
                         cluster_volumes_find_mover(schema, changes->before, name) &&
                         !cluster_volumes_find_mover(schema, changes->after, name));
    }
}

void cluster_apply(struct backend *backend, struct backend_step *step)
{
    struct cluster *cluster = backend->data;
    struct cluster_changes *changes = step->plan;
    const struct cluster_seat *seat = cluster_engine_of(cluster, step->changes->after);
    if (!changes || cluster_peers_settle(step, &changes->peers) != DONE) {
        step_done(step, changes ? FAILED : DONE);
        return;
    }
    if (changes->kept)
        fail(&step->error, TAG_ROLLBACK_FAILED, CLUSTER_STORAGE "/cluster-resources",
             "The cluster keeps the resources of storage, as %s may be in use. Make the "
             "commit again; to remove them, stop them before you take it back: 'noria call "
             "cluster resource %s stop'.",
             changes->kept, changes->kept);
    if (cluster->state && !cluster_state_runs(cluster->state) &&
        !cluster_has_nodes(cluster, step->changes->before))
        cluster->is_new = cluster_has_nodes(cluster, step->changes->after);
    if (changes->defers_resources) {
        cluster->restoring.catches_up = changes->peers.catches_up;
        cluster_restoring_plan(cluster, RESTORE_RESOURCES);
    }
    if (changes->defers_resources && !changes->peers.catches_up)
        step->notes = xstrdup("A new cluster gets its resources when all its nodes are online.\n");
    if (cluster_ends_watching(step))
        step->notes = xstrdup("The cluster is not watched any more, and keeps what the commit has "
                              "configured there.\n");
    else if (step->ends_unconfirmed && cluster_has_nodes(cluster, step->changes->before) &&
             !cluster_has_nodes(cluster, step->changes->after))
        step->notes = xstrdup("Noria does not stop a cluster that the commit has started, and "
                              "leaves its files.\n");
    /*
     * Keep an undo record only on the member that patches the cluster's shared configuration. After
     * a crash, that member alone rolls the patch back.
     */
    const bool follows =
        changes->peers.before && !seat->engine->by_files && cluster_is_for_manager(&changes->set);
    if (!step->ends_unconfirmed && !follows)
        cluster_undo_note(cluster, step,
                          changes->set.count && seat->watcher && seat->engine->base
                              ? seat->engine->base(seat->watcher)
                              : NULL,
                          changes->set.count);
    cluster_founding_note(step);
    tell_returned(step, step->rollback);
    cluster->waiting.commit = step->unconfirmed ? COMMIT_UNSETTLED : COMMIT_SETTLED;
    change(cluster, step, false);
}

void cluster_revert(struct backend *backend, struct backend_step *step)
{
    tell_returned(step, false);
    if (step->plan)
        change(backend->data, step, true);
    else
        step_done(step, DONE);
}
