/*
 * Shared entries as the protocol has them: a name, which is the entry's path, and a text, which is
 * its XML. A container without content has no text. Pure functions; any thread.
 */
#ifndef NORIA_REPLICA_ENTRIES_H
#define NORIA_REPLICA_ENTRIES_H

#include "agent/replica/protocol/reconcile.h"
#include "agent/transaction/effective.h"

/** The entries of a snapshot, for the protocol. */
struct entry_source {
    const struct effective_view *view;
    const struct snapshot *(*snapshot)(void *arg); /**< The present one. Borrowed. */
    void *arg;
};

/** The protocol's view of a source, which it borrows. */
struct entry_store entries_store(struct entry_source *source);

/** The name of an entry. @return To be freed; NULL for want of memory. */
char *entries_name(const struct entry *entry);

/** The changes of shared entries between two snapshots, which keep their texts. */
struct shared_changes {
    struct entry_change *list; /**< Owned, with the names. */
    size_t count, room;
    bool destroy; /**< One of them destroys data. */
};

/** Find them. @return false for want of memory. End them with shared_changes_clear(). */
bool shared_changes_find(const struct effective_view *view, const struct snapshot *before,
                         const struct snapshot *after, struct shared_changes *changes);

/** Write them as a job has them. */
void shared_changes_write(struct text *out, const struct shared_changes *changes);

/** What they add to the digest of the shared entries. It does not depend on the order of lists. */
uint64_t shared_changes_digest(const struct shared_changes *changes);

/** Free what they own. */
void shared_changes_clear(struct shared_changes *changes);

/**
 * Make the changes of a job.
 * @param[out] target With one reference; to be validated.
 * @return FAILED if this member's modules lack a node, or it has a local entry of a name.
 */
enum outcome entries_change(const struct effective_view *view, const struct snapshot *base,
                            const char *changes, struct snapshot **target, struct error *err);

#endif
