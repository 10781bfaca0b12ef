/* Tells a watched commit what a change of VRRP's settings needs. */
#ifndef NORIA_VRRP_WATCHED_H
#define NORIA_VRRP_WATCHED_H

#include "agent/watch/part.h"

/** The value of backend_ops.watch. */
extern const struct watch_part vrrp_watched[];

#endif
