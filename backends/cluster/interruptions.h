/*
 * Find what a commit takes down outside the cluster manager's control: replicated volumes that are
 * in service, and logical volumes that are mounted. Each member is examined with its own values.
 * Core thread.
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
        const char *resource; /**< Its name, borrowed from the configuration after the commit. */
        char node[GROUP_NAME_SIZE]; /**< Where it restarts; "" means on any node. */
    } *list;
    size_t count, room;
};

/**
 * Add what a commit takes down to the reply of the RPC preview-changes.
 * @param changes The changes to the running datastore, with the entries of all members.
 * @param restores The commit is a rollback, which removes a volume even where it is primary.
 * @param[out] restarts Receives the resources of the affected volumes that the cluster manages.
 */
enum outcome cluster_interruptions_add(struct backend_call *call, const struct change_set *changes,
                                       bool restores, struct cluster_restarts *restarts,
                                       struct error *err);

#endif
