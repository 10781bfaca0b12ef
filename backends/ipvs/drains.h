/*
 * Watches the servers that drain, or stay only for their clients. Their connections are counted
 * once a second, and model/drain_end.h says when a drain or a stay ends.
 *
 * A helper thread reads the kernel's table once for all drains, and only while there are any.
 * Everything else runs on the core thread.
 */
#ifndef NORIA_IPVS_DRAINS_H
#define NORIA_IPVS_DRAINS_H

#include "backends/ipvs/director/directors.h"

struct ipvs_drains;

/**
 * Start watching drains, both new ones and those that were in progress when the agent stopped.
 * @return The watcher, which must be freed with ipvs_drains_end().
 */
struct ipvs_drains *ipvs_drains_begin(struct ipvs_directors *directors);

/** Stop watching drains. They continue when the agent starts again. */
void ipvs_drains_end(struct ipvs_drains *drains);

#endif
