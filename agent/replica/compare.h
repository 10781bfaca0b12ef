/*
 * The differences between two sides' versions of an entry, with the values that people are shown.
 * Pure functions; any thread.
 */
#ifndef NORIA_REPLICA_COMPARE_H
#define NORIA_REPLICA_COMPARE_H

#include "agent/datastore/entry.h"
#include "agent/replica/protocol/differences.h"

/** The versions of one entry, each of which may be NULL. */
struct compared_entry {
    const char *name;
    struct entry *base, *sides[2];
};

/** List the differences. A row is one difference. @return false for want of memory. */
bool replica_compare(const struct compared_entry *entry, struct differences *found);

/**
 * Make one entry of both sides. The entry is no row.
 * @param taken A side for each difference, in the order of replica_compare().
 * @param[out] result With one reference; NULL if the entry is deleted.
 * @return false for want of memory.
 */
bool replica_combine(const struct compared_entry *entry, const enum side *taken,
                     struct entry **result);

#endif
