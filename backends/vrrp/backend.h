/*
 * The VRRP backend. It implements virtual routers by running a keepalived process that the agent
 * owns.
 */
#ifndef NORIA_VRRP_BACKEND_H
#define NORIA_VRRP_BACKEND_H

#include "agent/core/backend.h"

/** The backend for the configuration under /noria-vrrp:vrrp. */
extern const struct backend_ops vrrp_backend;

#endif
