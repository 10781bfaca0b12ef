/*
 * Converts shared entries to and from the form that the protocol uses: a name, which is the entry's
 * path, and a text, which is its XML. An empty container has no text. The functions are pure. Any
 * thread.
 */
#ifndef NORIA_REPLICA_ENTRIES_H
#define NORIA_REPLICA_ENTRIES_H

#include "agent/replica/protocol/reconcile.h"
#include "agent/transaction/effective.h"

/** Gives the protocol access to the entries of a snapshot. */
struct entry_source {
    const struct effective_view *view;
    const struct snapshot *(*snapshot)(void *arg); /**< Return the current snapshot, borrowed. */
    void *arg;
};

/** Return the callbacks through which the protocol reads a source. They borrow the source. */
struct entry_store entries_store(struct entry_source *source);

/** Return an entry's name, to be freed, or NULL if out of memory. */
char *entries_name(const struct entry *entry);

/**
 * The changes of shared entries between two snapshots. The texts are borrowed from the snapshots.
 */
struct shared_changes {
    struct entry_change *list; /**< The array and the names in it are owned. */
    size_t count, room;
    bool destroy; /**< At least one change destroys data. */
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
 * Return what the changes add to the digest of the shared entries. It does not depend on the order
 * of lists.
 */
uint64_t shared_changes_digest(const struct shared_changes *changes);

/** Free what the changes own. */
void shared_changes_clear(struct shared_changes *changes);

/**
 * Apply the changes of a job (protocol_job.changes) to a snapshot.
 * @param[out] target The new snapshot, with a reference for the caller. It is not validated yet.
 * @return FAILED if this member's modules lack a node, or if it has a local entry with the same
 *     name.
 */
enum outcome entries_change(const struct effective_view *view, const struct snapshot *base,
                            const char *changes, struct snapshot **target, struct error *err);

#endif
