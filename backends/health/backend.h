/*
 * The backend for health checks of real servers. It takes its checks from the configuration of the
 * virtual servers. Core thread.
 */
#ifndef NORIA_HEALTH_BACKEND_H
#define NORIA_HEALTH_BACKEND_H

#include "agent/core/backend.h"

extern const struct backend_ops health_backend;

#endif
