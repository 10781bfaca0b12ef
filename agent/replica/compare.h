/*
 * Finds the differences between the two sides' versions of an entry in a merge, with the values to
 * show to users. The functions are pure. Any thread.
 */
#ifndef NORIA_REPLICA_COMPARE_H
#define NORIA_REPLICA_COMPARE_H

#include "agent/datastore/entry.h"
#include "agent/replica/protocol/differences.h"

/** The common base and the two sides' versions of one entry. Each may be NULL. */
struct compared_entry {
    const char *name;
    struct entry *base, *sides[2];
};

/**
 * List the differences between the two sides. A member row (member_rows.h) counts as one
 * difference. Return false if out of memory.
 */
bool replica_compare(const struct compared_entry *entry, struct differences *found);

/**
 * Combine the two sides' versions into one entry. The entry must not be a member row.
 * @param taken The side to take for each difference, in the order of replica_compare().
 * @param[out] result The entry, with a reference for the caller, or NULL if it is deleted.
 * @return false if out of memory.
 */
bool replica_combine(const struct compared_entry *entry, const enum side *taken,
                     struct entry **result);

#endif
