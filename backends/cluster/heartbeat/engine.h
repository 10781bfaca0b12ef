/*
 * The cluster engine for Heartbeat 3, with its resources in haresources.
 */
#ifndef NORIA_CLUSTER_HEARTBEAT_ENGINE_H
#define NORIA_CLUSTER_HEARTBEAT_ENGINE_H

#include "backends/cluster/model/engine.h"

extern const struct cluster_engine heartbeat_engine;

#endif
