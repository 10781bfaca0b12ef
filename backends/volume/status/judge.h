/*
 * What counts as well in the state of a replicated volume: one set of rules for the node's verdict,
 * the status page and 'noria volumes'. Only a state that is reported as good is well; a missing
 * leaf never is.
 *
 * Pure functions, for any thread. They go by names alone, as the command line has no schema, and
 * every node may be NULL.
 */
#ifndef NORIA_VOLUME_STATUS_JUDGE_H
#define NORIA_VOLUME_STATUS_JUDGE_H

#include <libyang/libyang.h>
#include <stdbool.h>

/** How the data of a volume reach a peer. */
enum replica_state {
    REPLICA_CURRENT,
    REPLICA_DISCONNECTED,
    REPLICA_BEHIND,  /**< The peer's disk is not known to be good. */
    REPLICA_UNKNOWN, /**< Its role is unknown, or nothing is replicated. */
};

/** Whether a resource, or a peer, has a known role. */
bool judge_has_role(const struct lyd_node *node);

/** Whether a volume, or a peer's copy, is current or has no disk on purpose. */
bool judge_has_good_disk(const struct lyd_node *node);

/** Whether a resource is down because the configuration disables it. */
bool judge_is_disabled(const struct lyd_node *resource);

/** Whether the file system of a volume should be mounted here, and is not. */
bool judge_lacks_mount(const struct lyd_node *resource, const struct lyd_node *volume);

/** The state that the services of a resource should have here. A static string. */
const char *judge_service_state(const struct lyd_node *resource);

/**
 * Find a peer's copy of a volume.
 * @param connection The resource's entry of that peer.
 * @return Belongs to the tree; NULL: there is none.
 */
const struct lyd_node *judge_find_replica(const struct lyd_node *volume,
                                          const struct lyd_node *connection);

/** How that copy is. */
enum replica_state judge_replica(const struct lyd_node *volume, const struct lyd_node *connection);

#endif
