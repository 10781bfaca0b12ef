/*
 * Which storage configuration the members of a device group share: volume groups with a lock type
 * are shared, and all others are local.
 */
#ifndef NORIA_STORAGE_SHARING_H
#define NORIA_STORAGE_SHARING_H

#include "agent/core/sharing.h"

/** The sharing rules of the storage backend, for struct backend_ops. */
extern const struct sharing_rule storage_sharing[];

#endif
