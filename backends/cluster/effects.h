/* Tells the preview of a commit about what the cluster and the volumes would stop or move. */
#ifndef NORIA_CLUSTER_EFFECTS_H
#define NORIA_CLUSTER_EFFECTS_H

#include "agent/preview/preview.h"

/** The engine's part of the preview. */
extern const struct preview_part cluster_effects;

/** Return whether an action of the cluster, such as "start", interrupts nothing. Any thread. */
bool cluster_action_is_harmless(const char *action);

#endif
