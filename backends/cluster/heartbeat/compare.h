/*
 * Checks whether Heartbeat's files on this node match those that the configuration generates. Core
 * thread.
 */
#ifndef NORIA_CLUSTER_HEARTBEAT_COMPARE_H
#define NORIA_CLUSTER_HEARTBEAT_COMPARE_H

#include "backends/cluster/model/engine.h"

/**
 * Compare the files with the configuration, and call check->done() before returning. This
 * implements `compare` of struct cluster_engine.
 */
void heartbeat_compare(const struct schema *schema, const struct cluster_check *check);

#endif
