/*
 * What readers see of routes and of drained directors: state, findings and metrics. Any thread.
 */
#ifndef NORIA_IPVS_ANNOUNCE_STATE_H
#define NORIA_IPVS_ANNOUNCE_STATE_H

#include "agent/core/metric.h"
#include "backends/ipvs/director/engine.h"

/** Add the state of "announce", if it has that, to a reader's copy of a virtual server. */
enum outcome ipvs_announce_server_state(struct ipvs_engine *engine, struct lyd_node *server,
                                        struct error *err);

/** Add the order that drains a director, if there is one, to a reader's node of the director. */
enum outcome ipvs_announce_director_state(struct ipvs_engine *engine, struct lyd_node *director,
                                          struct error *err);

/** Tell that a director is drained, if it is. */
void ipvs_announce_findings(struct ipvs_engine *engine, struct findings *findings);

/** Tell that a virtual server is not offered, where no other finding says why. */
void ipvs_announce_judge(struct ipvs_engine *engine, const struct lyd_node *server,
                         struct findings *findings);

/** A row for each virtual server that announces. */
extern const struct metric_source ipvs_announce_metrics;

#endif
