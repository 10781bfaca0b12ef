/*
 * Publishes the conditions that result from the backend's observations. While virtual servers are
 * configured, it also polls each director's routing daemon and kernel resources every few seconds.
 * It updates addresses and routes when the members' readiness changes. Core thread.
 */
#ifndef NORIA_IPVS_WATCH_H
#define NORIA_IPVS_WATCH_H

#include "backends/ipvs/director/directors.h"

/**
 * Judge an observation and publish the resulting conditions. This is the callback for
 * ipvs_directors.observed.
 */
void ipvs_watch_publish(struct agent *agent, const struct ipvs_observation *observation);

/**
 * Drop the conditions of an engine's director. Call it when no director has the engine's name any
 * more.
 */
void ipvs_watch_forget(const struct ipvs_engine *engine);

/**
 * Start the watch. The first poll runs in the next iteration of the event loop. Return NULL if out
 * of memory.
 */
struct ipvs_watch *ipvs_watch_begin(struct ipvs_directors *directors);

/** Restart the polling if it has stopped. Call it when the configuration has changed. */
void ipvs_watch_resume(struct ipvs_watch *watch);

/** Stop the watch. The event loop frees it once its timer is closed. watch may be NULL. */
void ipvs_watch_end(struct ipvs_watch *watch);

#endif
