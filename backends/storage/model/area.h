/*
 * The log area of the storage backend.
 */
#ifndef NORIA_STORAGE_AREA_H
#define NORIA_STORAGE_AREA_H

#include "base/log.h"

extern struct log_area storage_area; /**< Defined in backend.c. */
#define AREA_STORAGE (&storage_area)

#endif
