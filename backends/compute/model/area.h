/*
 * The log area of the compute backend.
 */
#ifndef NORIA_COMPUTE_AREA_H
#define NORIA_COMPUTE_AREA_H

#include "base/log.h"

extern struct log_area compute_area; /**< Defined in backend.c. */
#define AREA_COMPUTE (&compute_area)

#endif
