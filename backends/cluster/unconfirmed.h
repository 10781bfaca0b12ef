/*
 * What commits have given the cluster that the stored configuration may lose again: entries of a
 * commit on its way, or of a trial. They are kept in a file of the state folder. Core thread.
 */
#ifndef NORIA_CLUSTER_UNCONFIRMED_H
#define NORIA_CLUSTER_UNCONFIRMED_H

#include "agent/datastore/snapshot.h"

/** The file. */
#define CLUSTER_UNCONFIRMED_FILE "cluster-change"

/** Such entries. Zeroed: none. All is owned. */
struct cluster_unconfirmed {
    struct tried_entry {
        struct entry *entry; /**< As the commit has made it, or as it was before its deletion. */
        bool deleted;
    } *entries;
    size_t count, room;
    char *base; /**< What the engine needs to take them back (model/engine.h), or NULL. */
};

/**
 * Add the changes of a commit, in place of earlier ones of the same entries.
 * @param base May be NULL. The first one stays.
 * @return false for want of memory.
 */
bool cluster_unconfirmed_add(struct cluster_unconfirmed *tried, const struct change_set *changes,
                             const char *base);

/** Forget the entries that a commit has changed since. */
void cluster_unconfirmed_forget(struct cluster_unconfirmed *tried,
                                const struct change_set *changes);

/** A configuration with these entries. @return With one reference; NULL for want of memory. */
struct snapshot *cluster_unconfirmed_on(const struct cluster_unconfirmed *tried,
                                        const struct snapshot *configuration);

/**
 * Write two sets into the file; entries of the newer one count. Without any, the file is removed.
 * @param durable Wait for the disk. Without that, the file outlives the agent but not the machine.
 */
enum outcome cluster_unconfirmed_store(const struct cluster_unconfirmed *older,
                                       const struct cluster_unconfirmed *newer, const char *folder,
                                       bool durable, struct error *err);

/** Read the file, if there is one. After a failure the set is empty. */
enum outcome cluster_unconfirmed_load(struct cluster_unconfirmed *tried,
                                      const struct schema *schema, const char *folder,
                                      struct error *err);

/** Free what it owns, and empty it. */
void cluster_unconfirmed_clear(struct cluster_unconfirmed *tried);

#endif
