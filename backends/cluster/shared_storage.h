/*
 * Generates cluster resources for shared LVM volume groups, if the storage configuration delegates
 * them to the cluster manager ('cluster-resources'). The generated resources have the format of the
 * YANG module noria-cluster, and are written to the CIB together with the configured ones. Pure
 * functions. Any thread.
 */
#ifndef NORIA_CLUSTER_SHARED_STORAGE_H
#define NORIA_CLUSTER_SHARED_STORAGE_H

#include "agent/datastore/snapshot.h"
#include "backends/cluster/model/peers.h"

/** The lock manager's resource, on which all other storage resources depend. */
#define CLUSTER_STORAGE_DLM "storage-dlm"

/**
 * The changes that a commit makes to the cluster, including those derived from the storage
 * configuration. Zero-initialise it.
 */
struct cluster_changes {
    struct change_set set; /**< The changes to the cluster's part of the configuration only. */
    struct snapshot *before, *after;
    /** The resources are written later, when all nodes are online (restoring.h). */
    bool defers_resources;
    /** This member's role in the change. The prepare and apply steps set it. */
    struct cluster_peers peers;
    /**
     * If a rollback leaves the storage resources in the cluster, the name of the running resource
     * that prevents their removal. Otherwise NULL. The struct owns the string.
     */
    char *kept;
};

/**
 * Compute what the cluster should contain: the configuration plus the resources generated from
 * storage.
 * @param[out] wanted A new reference. It is the configuration itself if storage adds nothing.
 * @return REFUSED if a generated name is not valid for a resource, or is already in use.
 */
enum outcome cluster_wanted(const struct schema *schema, const struct snapshot *configuration,
                            struct snapshot **wanted, struct error *err);

/**
 * Compute the changes to the cluster between two configurations. Free the result with
 * cluster_changes_end(), even after a failure.
 */
enum outcome cluster_changes_begin(const struct schema *schema, const struct snapshot *before,
                                   const struct snapshot *after, struct cluster_changes *changes,
                                   struct error *err);

/**
 * Edit a set of changes so that it does not remove the cluster resources generated from the storage
 * configuration.
 * @param configured The configuration before the change.
 * @param running The name of the running resource that prevents the removal.
 */
void cluster_changes_keep_storage(const struct snapshot *configured, const char *running,
                                  struct cluster_changes *changes);

/** Free the contents of a struct cluster_changes. */
void cluster_changes_end(struct cluster_changes *changes);

#endif
