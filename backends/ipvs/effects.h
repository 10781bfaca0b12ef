/* Tells the preview of a commit about what virtual servers would no longer serve. */
#ifndef NORIA_IPVS_EFFECTS_H
#define NORIA_IPVS_EFFECTS_H

#include "agent/preview/preview.h"

/** Return the sum of the configured weights of a virtual server's enabled real servers. Pure. */
uint64_t ipvs_sum_weights(const struct lyd_node *server);

/** The engine's part of the preview. */
extern const struct preview_part ipvs_effects;

#endif
