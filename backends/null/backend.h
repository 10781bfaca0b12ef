/*
 * The null backend keeps its configuration in memory. On request, it refuses, fails or delays a
 * phase of a commit. It lets tests run the whole agent without root or kernel support.
 */
#ifndef NORIA_NULL_BACKEND_H
#define NORIA_NULL_BACKEND_H

#include "agent/core/backend.h"

/** The backend that owns /noria-null:null. */
extern const struct backend_ops null_backend;

/**
 * A stand-in for the IPVS backend (stand_in.c). It owns the virtual servers, accepts every change
 * and stores nothing.
 */
extern const struct backend_ops null_servers_backend;

/**
 * The NULL-terminated list of metric sources for the virtual servers that null_servers_backend
 * owns.
 */
extern const struct metric_source *const null_metrics[];

#endif
