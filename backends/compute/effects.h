/* Tells the preview of a commit about what becomes of the controller. */
#ifndef NORIA_COMPUTE_EFFECTS_H
#define NORIA_COMPUTE_EFFECTS_H

#include "agent/preview/preview.h"

/** The engine's part of the preview. */
extern const struct preview_part compute_effects;

#endif
