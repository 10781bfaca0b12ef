/*
 * Publishes the conditions of what the backend's parts observe. It also looks at the directors'
 * surroundings every few seconds, while virtual servers are configured, and has addresses and
 * routes follow the members' readiness. Core thread.
 */
#ifndef NORIA_IPVS_WATCH_H
#define NORIA_IPVS_WATCH_H

#include "backends/ipvs/director/directors.h"

/** Judge an observation, and publish that. For ipvs_directors.observed. */
void ipvs_watch_publish(struct agent *agent, const struct ipvs_observation *observation);

/** There is no director of an engine's name any more: drop its conditions. */
void ipvs_watch_forget(const struct ipvs_engine *engine);

/** Begin; the first look is in the loop's next turn. @return NULL for want of memory. */
struct ipvs_watch *ipvs_watch_begin(struct ipvs_directors *directors);

/** The configuration has changed: go on looking, if that has ended. */
void ipvs_watch_resume(struct ipvs_watch *watch);

/** End, and free the watch while the loop runs out. NULL is legal. */
void ipvs_watch_end(struct ipvs_watch *watch);

#endif
