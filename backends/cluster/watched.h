/* Tells a watched commit what a change of the cluster needs. */
#ifndef NORIA_CLUSTER_WATCHED_H
#define NORIA_CLUSTER_WATCHED_H

#include "agent/watch/part.h"

/** The value of backend_ops.watch. */
extern const struct watch_part cluster_watched[];

#endif
