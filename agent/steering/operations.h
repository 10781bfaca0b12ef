/*
 * The actions of the YANG module noria-operations, by which operators give temporary overrides,
 * such as a drain, for a real server or a whole virtual server.
 */
#ifndef NORIA_STEERING_OPERATIONS_H
#define NORIA_STEERING_OPERATIONS_H

#include "agent/core/backend.h"

/** The operations, for struct backend_ops. */
extern const struct backend_operation steering_operations[];

#endif
