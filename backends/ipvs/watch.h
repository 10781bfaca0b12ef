/*
 * Publishes the conditions, such as faults, that follow from the backend's observations. While
 * virtual servers are configured, this module also polls each director's routing daemon and kernel
 * resources every few seconds. It updates addresses and routes when the readiness of a device
 * group's members changes. Core thread.
 */
#ifndef NORIA_IPVS_WATCH_H
#define NORIA_IPVS_WATCH_H

#include "backends/ipvs/director/directors.h"

/**
 * Derive conditions, such as faults, from an observation, and publish them. This is the callback
 * for ipvs_directors.observed.
 */
void ipvs_watch_publish(struct agent *agent, const struct ipvs_observation *observation);

/**
 * Drop the published conditions, such as faults, of the director `engine`. Call it when no director
 * of that name exists any more.
 */
void ipvs_watch_forget(const struct ipvs_engine *engine);

/**
 * Start polling the routing daemons and the kernel resources. The first poll runs in the next
 * iteration of the event loop.
 */
struct ipvs_watch *ipvs_watch_begin(struct ipvs_directors *directors);

/** Restart the polling if it has stopped. Call it when the configuration has changed. */
void ipvs_watch_resume(struct ipvs_watch *watch);

/** Stop polling, and free `watch`. */
void ipvs_watch_end(struct ipvs_watch *watch);

#endif
