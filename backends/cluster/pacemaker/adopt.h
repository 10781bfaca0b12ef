/*
 * Import of pacemaker's configuration as configuration of noria-cluster.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_ADOPT_H
#define NORIA_CLUSTER_PACEMAKER_ADOPT_H

#include "agent/schema/schema.h"

/**
 * Read the live CIB and convert it to configuration, like adopt() in struct backend_ops. Whatever
 * the YANG model cannot express is left out and logged. Call it on a thread that may block.
 */
enum outcome cib_adopt(const struct schema *schema, struct lyd_node **tree, struct error *err);

#endif
