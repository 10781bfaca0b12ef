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
 * Do a three-way merge: apply our changes on top of theirs. Where the two conflict, ours win.
 * @param[out] merged Gets one reference, and must still be validated. It keeps the revision of
 *     `theirs`, and the numbers assigned to list instances there. It shares the entries that only
 *     one side has changed.
 * @return DONE, even if there is a conflict; FAILED if out of memory.
 */
enum outcome merge_snapshots(const struct snapshot *base, const struct snapshot *ours,
                             const struct snapshot *theirs, struct snapshot **merged,
                             struct merge_conflict *conflict, struct error *err);

/**
 * One difference between the two sides of a merge: a subtree, or the order of a list. The nodes are
 * borrowed, and contain no default values.
 */
struct merge_part {
    const struct lyd_node *ours, *theirs; /**< NULL if that side lacks the node. */
    /**
     * Groups the differences that belong together. All differences that come from conflicting cases
     * of one YANG choice have the same `head`. For any other difference, `head` is its own node.
     */
    const struct lyd_node *head;
    /**
     * True if the difference is the order of a list. The nodes are then the list's first instances.
     */
    bool order;
    bool ours_changed, theirs_changed;
};

/**
 * A callback that decides, for each difference in a merge, whether our version or theirs is taken.
 */
struct merge_judge {
    bool (*takes_ours)(void *arg, const struct merge_part *part);
    void *arg;
};

/**
 * Do a three-way merge of one configuration entry. Each of the three versions may be NULL. The
 * callback in `judge` chooses a side for every difference. The order of these calls does not depend
 * on the callback's answers. If both sides have created the same list entry with contradicting
 * content, the whole list entry counts as one difference.
 * @param[out] merged Gets one reference, or NULL if the merge deletes the entry.
 */
enum outcome merge_versions(const struct entry *base, const struct entry *ours,
                            const struct entry *theirs, const struct merge_judge *judge,
                            struct entry **merged, struct error *err);

/**
 * Break a differing subtree (`part`) down, and call a function for each node and each list order in
 * it that differs between the two sides. Parents come before their children.
 */
void merge_part_each(const struct merge_part *part,
                     void (*function)(void *arg, const struct merge_part *node), void *arg);

/** Whether two snapshots differ in an explicitly set node. */
bool merge_snapshots_differ(const struct snapshot *one, const struct snapshot *other);

/**
 * Whether two versions of an entry differ at the node with the given path, ignoring defaults.
 * Either entry may be NULL.
 */
bool merge_node_differs(const struct entry *one, const struct entry *other, const char *path);

#endif
