/*
 * A judgement that was published, for those who make alarms and the status of it.
 *
 * It is immutable and counted by reference, so that a reader holds no judge up. Any thread.
 */
#ifndef NORIA_EVENT_PUBLISHED_H
#define NORIA_EVENT_PUBLISHED_H

#include <stdatomic.h>

#include "agent/event/judgement.h"
#include "base/hash_table.h"

struct agent;

/** What tells a published judgement from the others. */
struct scope {
    const struct condition_table *table;
    unsigned topic;
    const char *path;
    const struct condition_kind *kind; /**< Of conditions_publish_one(); else NULL. */
    const char *qualifier;             /**< The same; else "". */
};

/** Read its members; change none. */
struct published {
    struct hash_link link; /**< The service's. */
    atomic_uint refs;
    struct scope scope;              /**< Its texts are owned. */
    struct judgement judgement;      /**< With the conditions that it holds, without objects. */
    const struct condition **sorted; /**< The conditions by identity, each identity once. Owned. */
    size_t sorted_count;
    char **objects; /**< The paths of the objects that it covers. Owned. */
    size_t object_count;
};

/**
 * Make the published form of a judgement. Its conditions begin now, unless the previous one has
 * them, too.
 * @param judgement Taken, and left empty.
 * @param previous May be NULL.
 * @return With one reference; NULL for want of memory.
 */
struct published *published_new(const struct scope *scope, struct judgement *judgement,
                                const struct published *previous, int64_t now);

/** Give a reference back; NULL is legal. */
void published_unref(struct published *published);

/** The condition with the kind, resource and qualifier of another, or NULL. Both may be NULL. */
const struct condition *published_find(const struct published *published,
                                       const struct condition *like);

/** Whether its observation is too old. */
bool published_is_stale(const struct published *published, int64_t now);

/** When the delay of a published condition is over, by milliseconds_now(). */
int64_t condition_due(const struct condition *condition);

/**
 * References to all published judgements at one moment, in no order. conditions.c
 * @return Each is to be given back, and the array freed; NULL for want of memory.
 */
struct published **conditions_take(struct agent *agent, size_t *count);

#endif
