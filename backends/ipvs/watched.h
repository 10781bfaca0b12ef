/* Tells a watched commit what a change of a virtual server or a director needs. */
#ifndef NORIA_IPVS_WATCHED_H
#define NORIA_IPVS_WATCHED_H

#include "agent/watch/part.h"

/** The value of backend_ops.watch. */
extern const struct watch_part ipvs_watched[];

#endif
