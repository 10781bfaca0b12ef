/*
 * The compute backend, which uses Slurm to manage a pool of nodes that run jobs.
 */
#ifndef NORIA_COMPUTE_BACKEND_H
#define NORIA_COMPUTE_BACKEND_H

#include "agent/core/backend.h"

/** The backend that handles /noria-compute:compute-pool. */
extern const struct backend_ops compute_backend;

#endif
