/*
 * The interface through which operators override the load balancing at run time. The actions of the
 * YANG module noria-operations give these overrides, called orders, such as draining a real server.
 * The state data show the orders in force. This code does not carry the orders out; the active load
 * balancer backend does.
 */
#ifndef NORIA_STEERING_BACKEND_H
#define NORIA_STEERING_BACKEND_H

#include "agent/core/backend.h"

/**
 * The backend that handles operators' orders, such as drains. It follows the configuration of the
 * virtual servers.
 */
extern const struct backend_ops steering_backend;

#endif
