/*
 * The backend's rpcs and actions (noria-ipvs): adoption, resetting statistics, and listing
 * connections.
 */
#ifndef NORIA_IPVS_ORDERS_H
#define NORIA_IPVS_ORDERS_H

#include "agent/core/backend.h"

/** The table for backend_ops.operations. */
extern const struct backend_operation ipvs_operations[];

#endif
