/*
 * The operators' interface to steering. The actions of noria-operations give orders, such as
 * draining a real server, and the state data show them. This code knows no engine: the active load
 * balancer backend carries the orders out.
 */
#ifndef NORIA_STEERING_BACKEND_H
#define NORIA_STEERING_BACKEND_H

#include "agent/core/backend.h"

/** The steering backend, which follows the configuration of the virtual servers. */
extern const struct backend_ops steering_backend;

#endif
