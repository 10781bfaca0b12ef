/*
 * The volume backend manages block devices that DRBD replicates between nodes.
 */
#ifndef NORIA_VOLUME_BACKEND_H
#define NORIA_VOLUME_BACKEND_H

#include "agent/core/backend.h"

/** The backend that owns /noria-volume:volumes. */
extern const struct backend_ops volume_backend;

#endif
