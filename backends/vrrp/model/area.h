/*
 * The log area of the VRRP backend.
 */
#ifndef NORIA_VRRP_AREA_H
#define NORIA_VRRP_AREA_H

#include "base/log.h"

extern struct log_area vrrp_area; /**< Defined in backend.c. */
#define AREA_VRRP (&vrrp_area)

#endif
