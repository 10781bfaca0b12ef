/*
 * The cluster engine for corosync with pacemaker.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_ENGINE_H
#define NORIA_CLUSTER_PACEMAKER_ENGINE_H

#include "backends/cluster/model/engine.h"

extern const struct cluster_engine pacemaker_engine;

#endif
