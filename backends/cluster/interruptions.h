/*
 * What a commit takes down without the cluster: replicated volumes that serve, and logical volumes
 * that are mounted. Each member counts with its own values. Core thread.
 */
#ifndef NORIA_CLUSTER_INTERRUPTIONS_H
#define NORIA_CLUSTER_INTERRUPTIONS_H

#include "agent/core/backend.h"
#include "agent/group/group.h"

/** The name of the leaf-list in the preview's reply that lists what is taken down. */
#define CLUSTER_TAKEN_DOWN "taken-down"

/** Resources whose volumes lose a mount or a service. Zero-initialise it, and free() its list. */
struct cluster_restarts {
    struct cluster_restart {
        const char *resource;       /**< Borrowed from the configuration after the commit. */
        char node[GROUP_NAME_SIZE]; /**< "": on any node. */
    } *list;
    size_t count, room;
};

/**
 * Add to the reply of a preview what a commit takes down.
 * @param changes Of the running datastore, with all members' entries.
 * @param restores The commit is a rollback, which also removes a primary.
 * @param[out] restarts Gets those of the volumes that the cluster has.
 */
enum outcome cluster_interruptions_add(struct backend_call *call, const struct change_set *changes,
                                       bool restores, struct cluster_restarts *restarts,
                                       struct error *err);

#endif
