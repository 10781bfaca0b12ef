/*
 * Watches the node's status, and emits the event status-change. Many faults have no alarm, so
 * this event is what brings each of them to traps, e-mail and subscribers. Core thread.
 */
#ifndef NORIA_EVENT_STATUS_WATCH_H
#define NORIA_EVENT_STATUS_WATCH_H

#include "agent/core/agent.h"

/**
 * Begin to watch, and set agent->status_watch. Call it when the backends have started.
 */
void status_watch_start(struct agent *agent);

/**
 * Stop watching, if it has begun. Call it before the backends stop. The event loop must run
 * afterwards, to free the watch.
 */
void status_watch_stop(struct agent *agent);

#endif
