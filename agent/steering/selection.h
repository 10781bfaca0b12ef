/*
 * Finds the servers of a target, and checks a caller's rights on them.
 */
#ifndef NORIA_STEERING_SELECTION_H
#define NORIA_STEERING_SELECTION_H

#include "agent/steering/target.h"

struct access;
struct agent;
struct backend_call;
struct schema;
struct snapshot;

/** The servers of one target. The nodes are borrowed from a snapshot. */
struct selection {
    /** By virtual server. A real server stands for its sorry twin. The array is owned. */
    const struct lyd_node **servers;
    size_t count, room;
    struct snapshot *effective; /**< A reference, if it has some of the nodes. */
};

/** Find the servers that a target covers. End the result with selection_clear(). Any thread. */
void selection_find(const struct schema *schema, const struct snapshot *snapshot,
                    const struct steering_target *target, struct selection *selection);

/** Free what a selection owns. */
void selection_clear(struct selection *selection);

/* The following functions are for the core thread. */

/** Add the deleted servers of the target that still stay, and that `snapshot` lacks. */
void selection_add_deleted(const struct agent *agent, const struct snapshot *snapshot,
                           const struct steering_target *target, struct selection *selection);

/**
 * Return whether the caller may call an action on a real server, a sorry server or a virtual
 * server. A sorry server has no actions, so the action of its virtual server decides.
 */
[[nodiscard]] bool selection_permits(const struct backend_call *call, const struct access *access,
                                     const struct lyd_node *node, const char *action);

/**
 * Check that the selection of a tag or a host has servers, and that the caller may call an action
 * on each of them.
 * @param action Such as "drain".
 * @return REFUSED or FAILED with call->error set, or DONE.
 */
[[nodiscard]] enum outcome selection_check(struct backend_call *call,
                                           const struct steering_target *target,
                                           const struct selection *selection, const char *action);

/** Return whether the caller's order may cover each virtual server, also one that comes later. */
[[nodiscard]] bool selection_may_be_wide(const struct backend_call *call);

#endif
