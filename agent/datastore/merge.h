/*
 * The three-way merge of configurations, in which two sides ("ours" and "theirs") have each changed
 * a common base.
 *
 * Only explicitly set nodes count; defaults do not. Two changes conflict if they give one node
 * different values, if one deletes what the other changes, if they choose different cases of a
 * choice, or if both move entries of a user-ordered list.
 *
 * Pure functions; any thread. The cost grows with the number of entries that our side has changed.
 */
#ifndef NORIA_DATASTORE_MERGE_H
#define NORIA_DATASTORE_MERGE_H

#include "agent/datastore/snapshot.h"

/** The first conflict found in a merge. Initialise it with {0}, and free 'path' afterwards. */
struct merge_conflict {
    /**
     * One side's entry that holds the conflicting node, or NULL if there is no conflict. Borrowed.
     */
    const struct entry *entry;
    const struct lysc_node *node; /**< The node's schema. */
    char *path;                   /**< The node's path, whose keys may be secrets. Owned. */
};

/**
 * Apply our changes on top of theirs. Where the two conflict, ours win.
 * @param[out] merged Gets one reference, and must still be validated. It has the revision and row
 *     numbers of 'theirs', and shares the entries that only one side has changed.
 * @return DONE, even if there is a conflict; FAILED if out of memory.
 */
enum outcome merge_snapshots(const struct snapshot *base, const struct snapshot *ours,
                             const struct snapshot *theirs, struct snapshot **merged,
                             struct merge_conflict *conflict, struct error *err);

/** A part of an entry in which two sides differ. The nodes are borrowed, and have no defaults. */
struct merge_part {
    const struct lyd_node *ours, *theirs; /**< NULL if that side lacks the node. */
    /**
     * Identifies the parts that belong together. All parts in conflicting cases of one choice have
     * the same head. Any other part has its own node as head.
     */
    const struct lyd_node *head;
    /**
     * True if the difference is the order of a list. The nodes are then the list's first instances.
     */
    bool order;
    bool ours_changed, theirs_changed;
};

/** A callback that chooses our version or theirs for each part that differs in a merge. */
struct merge_judge {
    bool (*takes_ours)(void *arg, const struct merge_part *part);
    void *arg;
};

/**
 * Merge three versions of one entry, each of which may be NULL. The callback in 'judge' chooses a
 * side for every part that differs. The order of these calls does not depend on its answers. If
 * both sides have created the same list entry with contradicting content, the whole list entry is
 * one part.
 * @param[out] merged Gets one reference, or NULL if the merge deletes the entry.
 */
enum outcome merge_versions(const struct entry *base, const struct entry *ours,
                            const struct entry *theirs, const struct merge_judge *judge,
                            struct entry **merged, struct error *err);

/**
 * Call a function for each difference within a part, whether in a node or in the order of a list.
 * Parents come before their children.
 */
void merge_part_each(const struct merge_part *part,
                     void (*function)(void *arg, const struct merge_part *node), void *arg);

/** Whether two snapshots differ in an explicitly set node. Also returns true if out of memory. */
bool merge_snapshots_differ(const struct snapshot *one, const struct snapshot *other);

/**
 * Whether two versions of an entry differ at the node with the given path, ignoring defaults.
 * Either entry may be NULL.
 */
bool merge_node_differs(const struct entry *one, const struct entry *other, const char *path);

#endif
