/*
 * Converts the replicated configuration entries to and from the form that the replication protocol
 * uses: a name, which is the entry's path, and a text, which is its XML. An empty container has no
 * text. The functions are pure. Any thread.
 */
#ifndef NORIA_REPLICA_ENTRIES_H
#define NORIA_REPLICA_ENTRIES_H

#include "agent/replica/protocol/reconcile.h"
#include "agent/transaction/effective.h"

/** Gives the replication protocol access to the entries of a configuration snapshot. */
struct entry_source {
    const struct effective_view *view;
    const struct snapshot *(*snapshot)(void *arg); /**< Return the current snapshot, borrowed. */
    void *arg;
};

/**
 * Return the callbacks through which the replication protocol reads configuration entries from
 * `source`. They borrow `source`.
 */
struct entry_store entries_store(struct entry_source *source);

/**
 * Return a configuration entry's path, which is its name in the replication protocol. The caller
 * frees it.
 */
char *entries_name(const struct entry *entry);

/**
 * The changes of replicated configuration entries between two snapshots. The XML strings in `list`
 * are borrowed from the snapshots.
 */
struct shared_changes {
    struct entry_change *list; /**< The array and the names in it are owned. */
    size_t count, room;
    bool destroy; /**< At least one change destroys data that an engine stores. */
};

/**
 * Find the changes of shared entries between two snapshots. Free them with shared_changes_clear().
 * Return false if out of memory.
 */
bool shared_changes_find(const struct effective_view *view, const struct snapshot *before,
                         const struct snapshot *after, struct shared_changes *changes);

/** Serialise the changes in the format of protocol_job.changes. */
void shared_changes_write(struct text *out, const struct shared_changes *changes);

/**
 * Return the amount by which the changes alter the digest (an additive checksum) of the replicated
 * configuration. The result does not depend on the order of YANG list instances.
 */
uint64_t shared_changes_digest(const struct shared_changes *changes);

/** Free what the changes own. */
void shared_changes_clear(struct shared_changes *changes);

/**
 * Apply serialised changes from other members (protocol_job.changes) to the snapshot `base`.
 * @param[out] target The new snapshot, with a reference for the caller. It is not validated yet.
 * @return FAILED if a change uses a node that this member's YANG modules lack, or if this member
 *     has a local (unreplicated) entry with the name of a changed entry.
 */
enum outcome entries_change(const struct effective_view *view, const struct snapshot *base,
                            const char *changes, struct snapshot **target, struct error *err);

#endif
