/*
 * An index of the references between entries (leafrefs to keys). When an entry is deleted, the
 * index finds the entries that still refer to it without scanning all entries. Core thread.
 */
#ifndef NORIA_DATASTORE_REFERENCES_H
#define NORIA_DATASTORE_REFERENCES_H

#include "agent/datastore/snapshot.h"

/** Records which entries refer to which. A zero-initialised index is empty. */
struct reference_index {
    void *root; /**< A tsearch(3) tree. Owned. */
};

/**
 * Update the index for a change set.
 * @return REFUSED (data-missing, instance-required, with the path of the referring leaf) if the
 *     change deletes an entry that another entry refers to. The index is unchanged then.
 */
enum outcome references_apply(struct reference_index *index, const struct schema *schema,
                              const struct change_set *changes, struct error *err);

/** Undo references_apply() for a change set. */
void references_revert(struct reference_index *index, const struct schema *schema,
                       const struct change_set *changes);

/** Free the index. */
void references_free(struct reference_index *index);

/**
 * Call a function for each reference (leafref) from a configuration entry to another entry.
 * @param function Gets the referring leaf, and the kind (`target`) and key of the referenced entry.
 *     The key is valid only during the call. Returning false ends the walk.
 * @return false if the function returned false.
 */
bool references_of(const struct schema *schema, const struct entry *entry,
                   bool (*function)(const struct lyd_node *leaf, const struct unit *target,
                                    const char *key, void *arg),
                   void *arg);

#endif
