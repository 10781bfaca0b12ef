/*
 * VRRP's part in a planned move. Core thread.
 */
#ifndef NORIA_VRRP_MOVES_H
#define NORIA_VRRP_MOVES_H

#include "agent/readiness/move.h"

/** The callback move_engine.watch for instances. `arg` is the struct vrrp. */
enum move_progress vrrp_watch_move(void *arg, const char *name, bool returns, struct text *what);

#endif
