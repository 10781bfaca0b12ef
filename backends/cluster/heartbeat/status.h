/*
 * Conversion of Heartbeat's report to a state of the cluster. Pure functions; any thread.
 */
#ifndef NORIA_CLUSTER_HEARTBEAT_STATUS_H
#define NORIA_CLUSTER_HEARTBEAT_STATUS_H

#include "backends/cluster/model/state.h"

/**
 * Add it to a state.
 * @param report Lines of noria-heartbeat, up to "end"; cut into pieces.
 * @param haresources The file; cut into pieces. NULL: there is none.
 * @param[in,out] held What this node held when nothing was on its way last: "none", "local",
 *                "foreign", "all", or "".
 */
void heartbeat_status_add(char *report, char *haresources, char held[16],
                          struct cluster_state *state);

#endif
