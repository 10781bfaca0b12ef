/*
 * Records the configuration changes that have been applied to the cluster, but whose commit is
 * still in progress or unconfirmed. If the agent restarts, its stored configuration will lack these
 * changes, so they must be rolled back in the cluster. The record is a file in the state folder.
 * Core thread.
 */
#ifndef NORIA_CLUSTER_UNCONFIRMED_H
#define NORIA_CLUSTER_UNCONFIRMED_H

#include "agent/datastore/snapshot.h"

/** The name of the file in the state folder. */
#define CLUSTER_UNCONFIRMED_FILE "cluster-change"

/**
 * A set of configuration changes that are applied to the cluster, but whose commits may still be
 * rolled back. A zeroed struct is empty. The struct owns all its contents.
 */
struct cluster_unconfirmed {
    struct tried_entry {
        /** The configuration entry as the commit left it. If `deleted` is set, its last version. */
        struct entry *entry;
        bool deleted;
    } *entries;
    size_t count, room;
    /** The data that the engine needs for a rollback (base() in model/engine.h), or NULL. */
    char *base;
};

/**
 * Add a commit's changes to the set. They replace earlier changes of the same configuration
 * entries.
 * @param base The engine's rollback data, or NULL. It is ignored if the set already has rollback
 *     data.
 * @return false if there is no memory for the rollback data, which may be large.
 */
bool cluster_unconfirmed_add(struct cluster_unconfirmed *tried, const struct change_set *changes,
                             const char *base);

/** Remove from the set the entries that a later commit has changed. */
void cluster_unconfirmed_forget(struct cluster_unconfirmed *tried,
                                const struct change_set *changes);

/**
 * Apply the set's entries on top of a configuration.
 * @return A new reference to the resulting snapshot.
 */
struct snapshot *cluster_unconfirmed_on(const struct cluster_unconfirmed *tried,
                                        const struct snapshot *configuration);

/**
 * Write two sets to the file. If both contain an entry, the newer set wins. If both are empty, the
 * file is removed.
 * @param durable Sync the file to disk. Without this, it survives a crash of the agent, but not of
 *     the machine.
 */
enum outcome cluster_unconfirmed_store(const struct cluster_unconfirmed *older,
                                       const struct cluster_unconfirmed *newer, const char *folder,
                                       bool durable, struct error *err);

/** Load the set from the file, if the file exists. After a failure, the set is empty. */
enum outcome cluster_unconfirmed_load(struct cluster_unconfirmed *tried,
                                      const struct schema *schema, const char *folder,
                                      struct error *err);

/** Free the contents of the set, and leave it empty. */
void cluster_unconfirmed_clear(struct cluster_unconfirmed *tried);

#endif
