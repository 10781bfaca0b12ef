/*
 * Divides the work of a cluster change among the members of a device group, which apply a commit
 * one after another. The first to apply it patches the resource manager's configuration. The later
 * members find the patch already applied, and skip the resource manager if it is down on their
 * node.
 */
#include "agent/replica/peers.h"

#include "agent/datastore/lookup.h"
#include "agent/datastore/member_rows.h"
#include "agent/transaction/effective.h"
#include "agent/transaction/gate.h"
#include "backends/cluster/cluster.h"
#include "backends/cluster/shared_storage.h"

/*
 * Return whether this node's copy of the CIB is current. Without a coordinator or without quorum,
 * it may be stale.
 */
static bool has_current_copy(const struct cluster *cluster)
{
    return cluster_manager_runs(cluster) && !cluster->state->sample &&
           cluster->state->coordinator && cluster->state->quorate != CLUSTER_NO;
}

static bool reaches_all_nodes(const struct backend *backend, const struct snapshot *after)
{
    EACH_ENTRY(backend->schema, after, CLUSTER_TOP "/node", entry)
        if (!replica_reaches(backend->agent, leaf_value(entry->node, "name")))
            return false;
    return true;
}

static bool all_nodes_run(const struct backend *backend, const struct snapshot *after)
{
    const struct cluster *cluster = backend->data;
    EACH_ENTRY(backend->schema, after, CLUSTER_TOP "/node", entry) {
        const struct cluster_node *node =
            cluster_node_find(cluster->state, leaf_value(entry->node, "name"));
        if (!node || node->member != CLUSTER_YES)
            return false;
    }
    return true;
}

/*
 * Return whether a commit removes this machine from the cluster's node list. This machine then
 * loses its whole cluster configuration, but the resources must not be deleted from the cluster.
 */
static bool stops_being_node(const struct backend_step *step)
{
    const struct cluster *cluster = step->backend->data;
    const struct snapshot *target = replica_target(step->backend->agent);
    if (cluster_has_nodes(cluster, step->changes->after))
        return false;
    return step->ends_unconfirmed ? cluster_has_nodes(cluster, step->changes->before)
                                  : target && cluster_has_nodes(cluster, target);
}

static bool spares_manager(const struct backend_step *step)
{
    const struct cluster *cluster = step->backend->data;
    if (step->ends_unconfirmed)
        return cluster->followed && (!has_current_copy(cluster) || stops_being_node(step));
    if (stops_being_node(step))
        return true;
    return replica_catches_up(step->backend->agent) ? !has_current_copy(cluster)
                                                    : !cluster_manager_runs(cluster);
}

/*
 * `together` (all nodes apply the change at once) is never set for a confirmed commit, because each
 * member rolls such a commit back independently, at a different time.
 */
struct cluster_peers cluster_peers_find(const struct backend_step *step)
{
    const struct agent *agent = step->backend->agent;
    const struct snapshot *after = step->changes->after;
    if (replica_joins(agent))
        return (struct cluster_peers){.grouped = true,
                                      .catches_up = true,
                                      .spares_manager = !has_current_copy(step->backend->data)};
    if (!replica_in_group(agent))
        return (struct cluster_peers){0};
    return (struct cluster_peers){
        .grouped = true,
        .lacks_node = !reaches_all_nodes(step->backend, after),
        .catches_up = !step->ends_unconfirmed && replica_catches_up(agent),
        .together = !step->unconfirmed && !step->ends_unconfirmed &&
                    reaches_all_nodes(step->backend, after) &&
                    (replica_catches_up(agent) || all_nodes_run(step->backend, after)),
        .spares_manager = spares_manager(step)};
}

struct cluster_peers cluster_peers_foresee(const struct backend *backend,
                                           const struct snapshot *after)
{
    const bool grouped = replica_in_group(backend->agent);
    return (struct cluster_peers){.grouped = grouped,
                                  .together = grouped && reaches_all_nodes(backend, after) &&
                                              all_nodes_run(backend, after)};
}

enum outcome cluster_entry_of_member(const struct backend *backend, const struct snapshot *snapshot,
                                     const struct entry *entry, const char *member,
                                     struct entry **own, struct error *err)
{
    const struct sharing *sharing = transactions_view(backend->agent->transactions)->sharing;
    *own = NULL;
    return entry && sharing_concerns(sharing, backend->schema, snapshot, entry, member)
               ? member_rows_apply(backend->schema, snapshot, entry, member, own, err)
               : DONE;
}

enum outcome cluster_peers_settle(struct backend_step *step, struct cluster_peers *peers)
{
    struct cluster *cluster = step->backend->data;
    const struct change_set *changes = &((const struct cluster_changes *)step->plan)->set;
    if (!peers->grouped || step->ends_unconfirmed)
        return DONE;
    if ((peers->together || peers->founds) &&
        !reaches_all_nodes(step->backend, step->changes->after))
        return fail(&step->error, TAG_OPERATION_FAILED, CLUSTER_TOP,
                    "A node of the cluster has dropped out of this commit: commit again.");
    if (peers->spares_manager && !peers->founds && !step->peer_before && !stops_being_node(step) &&
        cluster_is_for_manager(changes) &&
        !cluster_engine_of(cluster, changes->after)->engine->by_files)
        return fail(&step->error, TAG_OPERATION_FAILED, CLUSTER_TOP,
                    "The resource manager of the cluster does not answer on this node: start it "
                    "first, or commit on a member where it runs.");
    /*
     * `before` means that another member writes the CIB. That is normally a member that applies the
     * commit earlier. In a new cluster, however, the last member writes the CIB.
     */
    peers->before = cluster->followed = peers->founds ? step->peer_after : step->peer_before;
    peers->after = step->peer_after;
    peers->spares_manager = peers->spares_manager || (peers->before && !has_current_copy(cluster));
    return DONE;
}
