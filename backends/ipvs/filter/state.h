/*
 * The status and the counters of the nftables rules, as operational state and metrics. Any thread.
 */
#ifndef NORIA_IPVS_FILTER_STATE_H
#define NORIA_IPVS_FILTER_STATE_H

#include "agent/core/backend.h"

/**
 * Add the container packet-filter to the state of each requested virtual server that has nftables
 * rules.
 */
void ipvs_filter_state(struct backend *backend, const struct state_request *request);

/** Return whether a virtual server's rules are missing, or were changed by another program. */
bool ipvs_filter_lacks(struct backend *backend, const char *name);

/** The counters of the virtual servers that have rules. */
extern const struct metric_source ipvs_filter_metrics;

#endif
