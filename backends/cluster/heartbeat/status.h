/*
 * Converts a report of noria-heartbeat to a cluster state. The functions are pure. Any thread.
 */
#ifndef NORIA_CLUSTER_HEARTBEAT_STATUS_H
#define NORIA_CLUSTER_HEARTBEAT_STATUS_H

#include "backends/cluster/model/state.h"

/**
 * Parse a report of noria-heartbeat, and add it to a cluster state.
 * @param report The report's lines up to "end". It is split in place.
 * @param haresources The text of haresources, which is split in place, or NULL if there is no such
 *     file.
 * @param[in,out] held Which groups this node owned at the last report in which no resources were
 *     moving: "none", "local", "foreign", "all", or "".
 */
void heartbeat_status_add(char *report, char *haresources, char held[16],
                          struct cluster_state *state);

#endif
