#include "backends/cluster/heartbeat/pair.h"

#include <string.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "backends/cluster/heartbeat/agreement.h"
#include "backends/cluster/model/paths.h"

/*
 * The minimum deadtime that allows changing the authentication key while Heartbeat runs. The
 * deadtime must cover the delay between the nodes, and the second node may wait a second before it
 * writes authkeys.
 */
#define REKEY_TOKEN_MS 2000

/* Return the name of the other node, or NULL if there is none or Heartbeat has declared it dead. */
static const char *find_peer(const struct cluster_state *state)
{
    for (size_t i = 0; state && i < state->node_count; i++)
        if (!state->nodes[i].local && state->nodes[i].state != CLUSTER_NODE_OFFLINE)
            return state->nodes[i].name;
    return NULL;
}

static bool changes_only_key(const struct heartbeat_pair_change *change)
{
    CLEANUP(change_set_free) struct change_set all = {0};
    change_set_make(change->changes->before, change->changes->after, &all);
    return all.count == 1 &&
           !heartbeat_text_differs(change->former[HEARTBEAT_HA_CF], change->files->ha_cf) &&
           !heartbeat_text_differs(change->former[HEARTBEAT_HARESOURCES],
                                   change->files->haresources);
}

/*
 * Allow a new authentication key only if both nodes load it in the same commit of a device group.
 * Heartbeat accepts only packets that are signed with its own current key, so the nodes cannot
 * communicate while their keys differ. The members of a device group load the key right after one
 * another, long before either declares the other dead.
 */
static enum outcome check_new_key(const struct heartbeat_pair_change *change, const char *peer,
                                  struct error *err)
{
    const struct lyd_node *top =
        lookup_container(change->watch->host->schema, change->changes->after, CLUSTER_TOP);
    if (change->peers.together && leaf_number(top, "totem/token") >= REKEY_TOKEN_MS)
        return DONE;
    return fail(err, TAG_IN_USE, CLUSTER_TOP "/totem",
                "Heartbeat takes a new key only on both nodes at once. Both have to take part in "
                "the commit as members of the group, 'totem token' has to be %d s or more, and the "
                "commit must not be a confirmed one. Else run 'systemctl stop heartbeat' on %s "
                "first.",
                REKEY_TOKEN_MS / 1000, peer);
}

/*
 * Reject a change after which the nodes would not receive each other's heartbeats, because both
 * would then run all resources.
 */
static enum outcome check_agreement(const struct heartbeat_pair_change *change, struct error *err)
{
    const struct cluster_state *state = change->watch->state;
    const char *what = heartbeat_disagreement(change->former[HEARTBEAT_HA_CF],
                                              change->former[HEARTBEAT_AUTHKEYS], change->files);
    if (!what || (state ? state->membership == CLUSTER_SERVICE_STOPPED
                        : access(HEARTBEAT_SOCKET, F_OK) != 0))
        return DONE;
    if (!heartbeat_runs(change->watch))
        return fail(err, TAG_IN_USE, CLUSTER_TOP,
                    "This changes %s, and Heartbeat does not say whether the other node runs: "
                    "commit again when 'noria cluster' shows the nodes.",
                    what);
    const char *peer = find_peer(state);
    if (peer && change->peers.grouped && changes_only_key(change))
        return check_new_key(change, peer, err);
    return !peer ? DONE
                 : fail(err, TAG_IN_USE, CLUSTER_TOP,
                        "This changes %s on this node alone, so both nodes would run all "
                        "resources. Run 'systemctl stop heartbeat' on %s, commit on both nodes, "
                        "then run 'systemctl start heartbeat' on %s.%s",
                        what, peer, peer,
                        change->peers.grouped
                            ? " A new key needs no stop if it is the commit's only change."
                            : "");
}

/*
 * Reject a new preferred node for a resource while each node runs some groups. The first node to
 * commit would start a group that the other still runs. A node that catches up is the second one.
 */
static enum outcome check_moves(const struct heartbeat_pair_change *change, struct error *err)
{
    const struct heartbeat_watch *watch = change->watch;
    const char *peer = heartbeat_runs(watch) ? find_peer(watch->state) : NULL;
    if (!peer || change->peers.catches_up || !strcmp(watch->held, "all") ||
        !strcmp(watch->held, "none"))
        return DONE;
    AUTO_FREE char *moved =
        heartbeat_find_moved(change->former[HEARTBEAT_HARESOURCES], change->files->haresources);
    if (!moved)
        return DONE;
    return fail(err, TAG_IN_USE, CLUSTER_TOP "/location",
                "This gives the resource %s to another node, and it could run on both until "
                "both have the commit. Run 'noria call cluster node %s standby', commit on "
                "both nodes, then run 'noria call cluster node %s online'.",
                moved, peer, peer);
}

/* A node that no longer understands the other one is not started before it has the change. */
enum outcome heartbeat_pair_check_absent(const struct heartbeat_pair_change *change,
                                         struct error *err)
{
    const char *ha_cf = change->former[HEARTBEAT_HA_CF];
    const bool runs = heartbeat_runs(change->watch);
    const bool may_miss = change->peers.grouped ? change->peers.lacks_node : runs;
    if (!may_miss || change->peers.catches_up || (runs && find_peer(change->watch->state)) ||
        !ha_cf || heartbeat_failback(ha_cf) == FAILBACK_OFF ||
        heartbeat_disagreement(ha_cf, change->former[HEARTBEAT_AUTHKEYS], change->files))
        return DONE;
    AUTO_FREE char *moved =
        heartbeat_find_moved(change->former[HEARTBEAT_HARESOURCES], change->files->haresources);
    if (!moved)
        return DONE;
    return fail(err, TAG_IN_USE, CLUSTER_TOP "/location",
                "This gives the resource %s to another node while one node is off. With "
                "auto_failback, that node would return with its old files, and the resource would "
                "run on both nodes or on none. Commit when both nodes are online.",
                moved);
}

enum outcome heartbeat_pair_check(const struct heartbeat_pair_change *change, struct error *err)
{
    const enum outcome outcome = check_agreement(change, err);
    return outcome == DONE ? check_moves(change, err) : outcome;
}
