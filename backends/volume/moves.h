/*
 * The part of replicated volumes in a planned move. Core thread.
 */
#ifndef NORIA_VOLUME_MOVES_H
#define NORIA_VOLUME_MOVES_H

#include "agent/readiness/move.h"

struct volume;
struct volume_runtime;

/** The callback move_engine.watch for volumes. `arg` is the struct volume. */
struct answer volume_watch_move(void *arg, const struct move_query *query, struct text *what);

/** The callback move_engine.start_ms for volumes. */
int64_t volume_start_ms(void *arg, const char *name);

/** Return WORK_RETRIES or WORK_STUCK if this node has failed to release a volume, or else 0. */
unsigned volume_find_failed_release(const struct volume *volume,
                                    const struct volume_runtime *runtime);

#endif
