/*
 * The part of replicated volumes in a planned move. Core thread.
 */
#ifndef NORIA_VOLUME_MOVES_H
#define NORIA_VOLUME_MOVES_H

#include "agent/readiness/move.h"

/** The callback move_engine.watch for volumes. `arg` is the struct volume. */
struct answer volume_watch_move(void *arg, const struct move_query *query, struct text *what);

/** The callback move_engine.start_ms for volumes. */
int64_t volume_start_ms(void *arg, const char *name);

#endif
