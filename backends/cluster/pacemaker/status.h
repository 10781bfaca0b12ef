/*
 * Converts the output of "crm_mon --output-as=xml" to a cluster state. Pure functions. Any thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_STATUS_H
#define NORIA_CLUSTER_PACEMAKER_STATUS_H

#include <libyang/libyang.h>

#include "backends/cluster/model/state.h"

/** The maximum number of fencing attempts to report. The newest are kept. */
#define STATUS_FENCINGS 50

/**
 * Add crm_mon's output to a state that already holds corosync's data.
 * @param result The root element of the output, or NULL if pacemaker's state is unknown.
 */
void status_add(const struct lyd_node *result, struct cluster_state *state);

#endif
