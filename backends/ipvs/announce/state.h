/*
 * The operational state and metrics of announced routes and drained directors. Any thread.
 */
#ifndef NORIA_IPVS_ANNOUNCE_STATE_H
#define NORIA_IPVS_ANNOUNCE_STATE_H

#include "agent/core/metric.h"
#include "backends/ipvs/announce/drain.h"
#include "backends/ipvs/routes/status.h"

/**
 * If a virtual server has the container "announce", add that container's state to the data tree
 * that is being built for a client.
 * @param kernel The virtual server's oper-status, as this request has read it from the kernel.
 */
void ipvs_announce_server_state(struct ipvs_engine *engine, struct lyd_node *server,
                                const char *kernel);

/**
 * Add the routing daemon's sessions, and the drain if there is one, to a director's node in the
 * data tree that is being built for a client.
 */
enum outcome ipvs_announce_director_state(struct ipvs_engine *engine, struct lyd_node *director,
                                          struct error *err);

/**
 * Return a clause that says why a virtual server's route is withheld from the routing daemon. The
 * result is either `text` or a static string.
 */
const char *ipvs_announce_explain(struct ipvs_engine *engine, enum ipvs_offer_status status,
                                  const struct ipvs_offer_cause *cause,
                                  char text[IPVS_DRAIN_TEXT_SIZE]);

/** The metrics of announced routes, with a row for each virtual server that announces. */
extern const struct metric_source ipvs_announce_metrics;

/** The metrics of the routing daemons, with a row for each session. */
extern const struct metric_source ipvs_session_metrics;

#endif
