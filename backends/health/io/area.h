/*
 * The log area of the health checks backend.
 */
#ifndef NORIA_HEALTH_AREA_H
#define NORIA_HEALTH_AREA_H

#include "base/log.h"

extern struct log_area health_area; /**< Defined in backend.c. */
#define AREA_HEALTH (&health_area)

#endif
