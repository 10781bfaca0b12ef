/*
 * The agent's watch over itself, on a thread of its own.
 *
 * It raises the alarm agent-stalled for each thread and child program that stands still
 * (base/stall.h). It feeds systemd's watchdog while the core thread moves. It ends the process if a
 * stop hangs. All functions belong to the core thread.
 */
#ifndef NORIA_WATCHDOG_H
#define NORIA_WATCHDOG_H

#include "base/outcome.h"

struct agent;

/** Begin to watch, when all parts have started. A process has one watchdog. */
enum outcome watchdog_start(struct agent *agent, struct error *err);

/** The parts are about to stop: leave the agent alone, and only bound the stop. */
void watchdog_leave_agent(void);

/** End the thread, after all parts. Legal without a start. */
void watchdog_stop(void);

#endif
