/*
 * Collects the names of a service's faults for a readiness report. A list is immutable, so that
 * several services can share it. The functions are pure. Any thread.
 */
#ifndef NORIA_READINESS_FAULT_NAMES_H
#define NORIA_READINESS_FAULT_NAMES_H

#include <jansson.h>

#include "base/pool.h"

/** A list of names. NULL is the empty list. All pointers are borrowed. */
struct fault_names {
    const char *name; /**< NULL if this element only joins two lists. */
    unsigned marks;   /**< A mask of enum fault_mark. */
    const struct fault_names *earlier, *added;
};

/** Return the list that `more` describes. It may live in the pool. */
const struct fault_names *fault_names_extend(struct pool *pool, struct fault_names more);

/**
 * Return a new entry of the section REPORT_NAMES, or NULL if the report has no room for it. The
 * service then sends only its Bloom filters.
 * @param[in,out] count The names that the report has so far.
 */
json_t *fault_names_write(const struct fault_names *list, size_t *count);

#endif
