/*
 * Finds what a commit takes down outside the cluster manager's control: replicated volumes that are
 * in service, and logical volumes that are mounted. Each group member is examined with its
 * per-member overrides applied. Core thread.
 */
#ifndef NORIA_CLUSTER_INTERRUPTIONS_H
#define NORIA_CLUSTER_INTERRUPTIONS_H

#include "agent/core/backend.h"
#include "agent/group/group.h"

/** The name of the leaf-list in the preview's reply that lists what is taken down. */
#define CLUSTER_TAKEN_DOWN "taken-down"

/**
 * The cluster resources that restart because their volumes lose a mount or a service.
 * Zero-initialise the struct, and free() its list afterwards.
 */
struct cluster_restarts {
    struct cluster_restart {
        /** The resource's name, borrowed from the configuration after the commit. */
        const char *resource;
        char node[GROUP_NAME_SIZE]; /**< Where it restarts; "" means on any node. */
    } *list;
    size_t count, room;
};

/**
 * Add what a commit takes down to the reply of the RPC preview-changes.
 * @param changes The changes to the running datastore, for all members of the group.
 * @param restores True if the commit is a rollback. A rollback removes a volume even on a node
 *     where the volume is primary.
 * @param[out] restarts Receives the cluster resources that manage the affected volumes.
 */
enum outcome cluster_interruptions_add(struct backend_call *call, const struct change_set *changes,
                                       bool restores, struct cluster_restarts *restarts,
                                       struct error *err);

#endif
