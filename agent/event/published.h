/*
 * The published form of a judgement, from which the alarms and the node's status are derived.
 *
 * It is immutable and reference-counted, so that a reader never blocks a judge. Any thread.
 */
#ifndef NORIA_EVENT_PUBLISHED_H
#define NORIA_EVENT_PUBLISHED_H

#include <stdatomic.h>

#include "agent/event/judgement.h"
#include "base/hash_table.h"

struct agent;

/** The key that identifies a published judgement. */
struct scope {
    const struct condition_table *table;
    unsigned topic;
    const char *path;
    const struct condition_kind *kind; /**< Set only by conditions_publish_one(); otherwise NULL. */
    const char *qualifier;             /**< Set only by conditions_publish_one(); otherwise "". */
};

/** A published judgement. Users of the struct may read its members, but must not change them. */
struct published {
    struct hash_link link; /**< Private to conditions.c. */
    atomic_uint refs;
    struct scope scope; /**< Owns its strings. */
    /** Includes the conditions kept by judgement_hold(). Its list of objects is empty. */
    struct judgement judgement;
    /** The conditions, sorted by kind, resource and qualifier, without duplicates. Owned. */
    const struct condition **sorted;
    size_t sorted_count;
    char **objects; /**< The paths of the objects that the judgement covers. Owned. */
    size_t object_count;
};

/**
 * Make the published form of a judgement. A condition that 'previous' also has keeps its start
 * time; the others begin at 'now'.
 * @param judgement Its contents are taken over, and it is left empty.
 * @param previous The published judgement that this one replaces. May be NULL.
 * @return The result, with one reference, or NULL if out of memory.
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

/** Whether the observation behind a published judgement is too old. */
bool published_is_stale(const struct published *published, int64_t now);

/** Return when the delay of a published condition ends, on the clock of milliseconds_now(). */
int64_t condition_due(const struct condition *condition);

/**
 * Take a reference to every judgement that is published at this moment, in no particular order.
 * Defined in conditions.c.
 * @return An array, or NULL if out of memory. The caller releases each element and frees the array.
 */
struct published **conditions_take(struct agent *agent, size_t *count);

#endif
