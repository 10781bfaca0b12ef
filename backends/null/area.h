/*
 * The log area of the null backend.
 */
#ifndef NORIA_NULL_AREA_H
#define NORIA_NULL_AREA_H

#include "base/log.h"

extern struct log_area null_area; /**< Defined in backend.c. */
#define AREA_NULL (&null_area)

#endif
