/*
 * The storage backend manages LVM volume groups, logical volumes and their file systems. Shared
 * groups are protected by dlm locks.
 */
#ifndef NORIA_STORAGE_BACKEND_H
#define NORIA_STORAGE_BACKEND_H

#include "agent/core/backend.h"

/** The backend that owns /noria-storage:storage. */
extern const struct backend_ops storage_backend;

#endif
