/*
 * The three-way merge of configurations: two sides have each changed a common base.
 *
 * Only nodes that are set count; defaults do not. Two changes conflict if they give one node
 * different values, if one deletes what the other changes, if they choose different cases of a
 * choice, or if both move entries of a list that its user orders.
 *
 * Pure functions; any thread. The work grows with the entries that our side has changed.
 */
#ifndef NORIA_DATASTORE_MERGE_H
#define NORIA_DATASTORE_MERGE_H

#include "agent/datastore/snapshot.h"

/** The first conflict of a merge. Begin with {0}; free path afterwards. */
struct merge_conflict {
    const struct entry *entry;    /**< One side's entry with the node; NULL: none. Borrowed. */
    const struct lysc_node *node; /**< The node's schema. */
    char *path;                   /**< The node; its keys may be secrets. Owned. */
};

/**
 * Make our changes on top of theirs. Where the two conflict, the result has ours.
 * @param[out] merged With one reference; to be validated. It has the revision and row numbers of
 *        theirs, and shares the entries that only one side has changed.
 * @return DONE, also with a conflict; FAILED for want of memory.
 */
enum outcome merge_snapshots(const struct snapshot *base, const struct snapshot *ours,
                             const struct snapshot *theirs, struct snapshot **merged,
                             struct merge_conflict *conflict, struct error *err);

/** A part of an entry in which two sides differ. The nodes are borrowed, and have no defaults. */
struct merge_part {
    const struct lyd_node *ours, *theirs; /**< NULL: the side lacks the node. */
    /** The node itself; or the same node for all parts that are in rival cases of one choice. */
    const struct lyd_node *head;
    bool order; /**< The part is the order of a list, and the nodes are its first instances. */
    bool ours_changed, theirs_changed;
};

/** Decides the parts of a merge. */
struct merge_judge {
    bool (*takes_ours)(void *arg, const struct merge_part *part);
    void *arg;
};

/**
 * Merge three versions of one entry, each of which may be NULL. The judge is asked about every
 * part that differs, in an order that does not depend on its answers. A list entry that both sides
 * have created with contradicting content is one part.
 * @param[out] merged With one reference; NULL if the entry is deleted.
 */
enum outcome merge_versions(const struct entry *base, const struct entry *ours,
                            const struct entry *theirs, const struct merge_judge *judge,
                            struct entry **merged, struct error *err);

/** Call a function for each node and order within a part that differs, parents first. */
void merge_part_each(const struct merge_part *part,
                     void (*function)(void *arg, const struct merge_part *node), void *arg);

/** Whether two snapshots differ in a node that is set; true if there is no memory to find out. */
bool merge_snapshots_differ(const struct snapshot *one, const struct snapshot *other);

/** The same for one node of two versions of an entry; either may be NULL. */
bool merge_node_differs(const struct entry *one, const struct entry *other, const char *path);

#endif
