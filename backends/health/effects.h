/* Tells the preview of a commit about checks that do not run. */
#ifndef NORIA_HEALTH_EFFECTS_H
#define NORIA_HEALTH_EFFECTS_H

#include "agent/preview/preview.h"

/** The engine's part of the preview. */
extern const struct preview_part health_effects;

#endif
