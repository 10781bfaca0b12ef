/* Tells a watched commit what a change of a volume needs. */
#ifndef NORIA_VOLUME_WATCHED_H
#define NORIA_VOLUME_WATCHED_H

#include "agent/watch/part.h"

/** The value of backend_ops.watch. */
extern const struct watch_part volume_watched[];

#endif
