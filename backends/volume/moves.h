/*
 * The part of replicated volumes in a planned move. Core thread.
 */
#ifndef NORIA_VOLUME_MOVES_H
#define NORIA_VOLUME_MOVES_H

#include "agent/readiness/move.h"

/** The callback move_engine.watch for volumes. `arg` is the struct volume. */
enum move_progress volume_watch_move(void *arg, const char *name, bool returns, struct text *what);

#endif
