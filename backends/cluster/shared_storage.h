/*
 * Resources for shared volume groups, where the configuration of storage gives them to the cluster
 * manager ('cluster-resources'). Pure functions; any thread.
 *
 *     storage ──► entries of noria-cluster beside those that are configured ──► CIB
 */
#ifndef NORIA_CLUSTER_SHARED_STORAGE_H
#define NORIA_CLUSTER_SHARED_STORAGE_H

#include "agent/datastore/snapshot.h"
#include "backends/cluster/model/peers.h"

/** The container whose volume groups these are. */
#define CLUSTER_STORAGE "/noria-storage:storage"

/** The resource without which no other of storage runs. */
#define CLUSTER_STORAGE_DLM "storage-dlm"

/** Changes of the cluster, with those that follow from storage. Zero-initialise it. */
struct cluster_changes {
    struct change_set set; /**< Of units of the cluster alone. */
    struct snapshot *before, *after;
    bool defers_resources;      /**< They follow when all nodes are online (restoring.h). */
    struct cluster_peers peers; /**< Of a step; set by its prepare and its apply. */
    char *kept; /**< A running resource for whose sake those of storage stay, or NULL. Owned. */
};

/**
 * What the cluster is to hold by a configuration.
 * @param[out] wanted The configuration itself if storage gives it nothing. With one reference.
 * @return REFUSED if a name cannot be one of a resource, or is taken.
 */
enum outcome cluster_wanted(const struct schema *schema, const struct snapshot *configuration,
                            struct snapshot **wanted, struct error *err);

/** Find what differs in the cluster. End it with cluster_changes_end(), also after a failure. */
enum outcome cluster_changes_begin(const struct schema *schema, const struct snapshot *before,
                                   const struct snapshot *after, struct cluster_changes *changes,
                                   struct error *err);

/**
 * Leave out the removal of all entries that follow from storage.
 * @param configured The configuration before the change.
 * @param running The resource that is the reason.
 */
enum outcome cluster_changes_keep_storage(const struct snapshot *configured, const char *running,
                                          struct cluster_changes *changes, struct error *err);

/** Free what it owns. */
void cluster_changes_end(struct cluster_changes *changes);

#endif
