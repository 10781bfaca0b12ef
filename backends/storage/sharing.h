/*
 * Storage in a device group: volume groups with a lock type are shared, all others are local.
 */
#ifndef NORIA_STORAGE_SHARING_H
#define NORIA_STORAGE_SHARING_H

#include "agent/core/sharing.h"

/** The rules of struct backend_ops. */
extern const struct sharing_rule storage_sharing[];

#endif
