/*
 * What readers see of routes and of drained directors: state, findings and metrics. Any thread.
 */
#ifndef NORIA_IPVS_ANNOUNCE_STATE_H
#define NORIA_IPVS_ANNOUNCE_STATE_H

#include "agent/core/metric.h"
#include "backends/ipvs/director/engine.h"

struct ipvs_prefixes;

/**
 * Add the state of "announce", if it has that, to a reader's copy of a virtual server.
 * @param kernel The virtual server's oper-status, as the reader has found it.
 */
enum outcome ipvs_announce_server_state(struct ipvs_engine *engine, struct lyd_node *server,
                                        const char *kernel, struct error *err);

/** Add the order that drains a director, if there is one, to a reader's node of the director. */
enum outcome ipvs_announce_director_state(struct ipvs_engine *engine, struct lyd_node *director,
                                          struct error *err);

/** Tell that a director is drained, if it is. */
void ipvs_announce_findings(struct ipvs_engine *engine, struct findings *findings);

/**
 * Tell that a virtual server that could serve is not offered, unless a drain or an alarm says why.
 * @param moving The addresses of VRRP, which may well be elsewhere; NULL: none.
 */
void ipvs_announce_judge(struct ipvs_engine *engine, const struct lyd_node *server,
                         const struct ipvs_prefixes *moving, struct findings *findings);

/** A row for each virtual server that announces. */
extern const struct metric_source ipvs_announce_metrics;

#endif
