/*
 * The log area of the volume backend.
 */
#ifndef NORIA_VOLUME_AREA_H
#define NORIA_VOLUME_AREA_H

#include "base/log.h"

extern struct log_area volume_area; /**< Defined in backend.c. */
#define AREA_VOLUME (&volume_area)

#endif
