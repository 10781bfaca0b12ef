/*
 * The log area of the cluster backend.
 */
#ifndef NORIA_CLUSTER_MODEL_AREA_H
#define NORIA_CLUSTER_MODEL_AREA_H

#include "base/log.h"

extern struct log_area cluster_area; /**< Defined in backend.c. */
#define AREA_CLUSTER (&cluster_area)

#endif
