/*
 * Enforces the YANG constraint "unique" (RFC 7950, 7.8.3) across entries. An index lets a commit
 * check only the entries that it changes. Core thread.
 */
#ifndef NORIA_DATASTORE_UNIQUE_H
#define NORIA_DATASTORE_UNIQUE_H

#include "agent/datastore/snapshot.h"

/** Records which entry holds each tuple of unique values. A zero-initialised index is empty. */
struct unique_index {
    void *root; /**< A tsearch(3) tree of struct unique_tuple. Owned. */
};

/**
 * Update the index for a change set.
 * @return REFUSED (data-not-unique, with the path of the later entry) if two entries would hold the
 *     same values. The index is unchanged then.
 */
enum outcome unique_apply(struct unique_index *index, const struct change_set *changes,
                          struct error *err);

/** Undo unique_apply() for a change set. */
void unique_revert(struct unique_index *index, const struct change_set *changes);

/** Free the index. */
void unique_free(struct unique_index *index);

#endif
