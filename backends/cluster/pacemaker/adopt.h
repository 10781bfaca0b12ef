/*
 * Import of pacemaker's configuration as configuration of noria-cluster.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_ADOPT_H
#define NORIA_CLUSTER_PACEMAKER_ADOPT_H

#include "agent/schema/schema.h"

/**
 * Read the CIB; as adopt() of struct backend_ops. What the model does not have is left out, and
 * named in the log. A thread that may wait.
 */
enum outcome cib_adopt(const struct schema *schema, struct lyd_node **tree, struct error *err);

#endif
