/*
 * The agent's internal watchdog, which runs on a thread of its own.
 *
 * It raises the alarm agent-stalled for each thread or child program that has stalled
 * (base/stall.h). It feeds systemd's watchdog as long as the core thread makes progress. It exits
 * the process if the shutdown hangs. Call all functions on the core thread.
 */
#ifndef NORIA_WATCHDOG_H
#define NORIA_WATCHDOG_H

#include "base/outcome.h"

struct agent;

/**
 * Start the watchdog, after all parts of the agent have started. A process has only one watchdog.
 */
enum outcome watchdog_start(struct agent *agent, struct error *err);

/**
 * Detach the watchdog from the agent. Call it before the agent's components are stopped. From then
 * on, the watchdog only enforces the shutdown's time limit.
 */
void watchdog_leave_agent(void);

/**
 * Stop the watchdog's thread, after all other parts have stopped. It is safe to call without
 * watchdog_start().
 */
void watchdog_stop(void);

#endif
