/*
 * The cluster backend, which manages the cluster that this node is a member of.
 */
#ifndef NORIA_CLUSTER_BACKEND_H
#define NORIA_CLUSTER_BACKEND_H

#include "agent/core/backend.h"

/**
 * The cluster backend's operations. The backend owns the configuration below
 * /noria-cluster:cluster.
 */
extern const struct backend_ops cluster_backend;

#endif
