/*
 * The published form of a judgement (a list of conditions, see judgement.h). The alarms and the
 * node's status are derived from it.
 *
 * It is reference-counted, and immutable except for its covers. So a reader never blocks the code
 * that publishes. Any thread.
 */
#ifndef NORIA_EVENT_PUBLISHED_H
#define NORIA_EVENT_PUBLISHED_H

#include <stdatomic.h>

#include "agent/event/cover.h"
#include "base/hash_table.h"

struct agent;

/**
 * The key under which a list of conditions is published. A new list replaces the list with the same
 * key.
 */
struct scope {
    const struct condition_table *table;
    unsigned topic;
    const char *path;
    const struct condition_kind *kind; /**< Set only by conditions_publish_one(); otherwise NULL. */
    const char *qualifier;             /**< Set only by conditions_publish_one(); otherwise "". */
};

/**
 * A published list of conditions (such as faults), with the objects that were observed. Other code
 * may read the fields, but must not change them.
 */
struct published {
    struct hash_link link; /**< Private to conditions.c. */
    atomic_uint refs;
    struct scope scope; /**< Owns its strings. */
    /**
     * The conditions, including those that judgement_hold() has carried over from the previous
     * list. The field `judgement.objects` is empty; see `objects` below.
     */
    struct judgement judgement;
    /** The enum cover of each of judgement.conditions, which conditions.c keeps current. Owned. */
    atomic_uint *covers;
    /** The conditions, sorted by kind, resource and qualifier, without duplicates. Owned. */
    const struct condition **sorted;
    size_t sorted_count;
    char **objects; /**< The paths of the objects that were observed. Owned. */
    size_t object_count;
};

/**
 * Make an immutable, published list of conditions from `judgement`. A condition that `previous`
 * also has keeps its start time; the others begin at `now`.
 * @param judgement Its contents are taken over, and it is left empty.
 * @param previous The published list that the new list replaces. May be NULL.
 * @return The result, with one reference.
 */
struct published *published_new(const struct scope *scope, struct judgement *judgement,
                                const struct published *previous, int64_t now);

/** Release a reference. The argument may be NULL. */
void published_unref(struct published *published);

/**
 * Return the condition that has the same kind, resource and qualifier as 'like', or NULL. Both
 * arguments may be NULL.
 */
const struct condition *published_find(const struct published *published,
                                       const struct condition *like);

/** Whether the observation behind a published list of conditions is too old to be trusted. */
bool published_is_stale(const struct published *published, int64_t now);

/** Return when the delay of a published condition ends, on the clock of milliseconds_now(). */
int64_t condition_due(const struct condition *condition);

/**
 * Take a reference to every list of conditions that is published at this moment, in no particular
 * order. Defined in conditions.c.
 * @return An array. The caller releases each element and frees the array.
 */
struct published **conditions_take(struct agent *agent, size_t *count);

#endif
