/*
 * Compares the two versions of a configuration entry when members that have diverged are merged.
 * The differences include the values to show to users. The functions are pure. Any thread.
 */
#ifndef NORIA_REPLICA_COMPARE_H
#define NORIA_REPLICA_COMPARE_H

#include "agent/datastore/entry.h"
#include "agent/replica/protocol/differences.h"

/**
 * One configuration entry in a three-way merge: its common base version and the two sides'
 * versions. Each may be NULL.
 */
struct compared_entry {
    const char *name;
    struct entry *base, *sides[2];
};

/**
 * List the differences between the two sides' versions of a configuration entry. An entry that is a
 * per-member override (member_rows.h) counts as one difference. Return false if out of memory.
 */
bool replica_compare(const struct compared_entry *entry, struct differences *found);

/**
 * Merge the two sides' versions of a configuration entry. The entry must not be a per-member
 * override (member_rows.h).
 * @param taken The side to take for each difference, in the order of replica_compare().
 * @param[out] result The merged entry, with a reference for the caller, or NULL if it is deleted.
 * @return false if out of memory.
 */
bool replica_combine(const struct compared_entry *entry, const enum side *taken,
                     struct entry **result);

#endif
