/*
 * The log area of the IPVS backend.
 */
#ifndef NORIA_IPVS_AREA_H
#define NORIA_IPVS_AREA_H

#include "base/log.h"

extern struct log_area ipvs_area; /**< Defined in backend.c. */
#define AREA_IPVS (&ipvs_area)

#endif
