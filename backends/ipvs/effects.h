/* Tells the preview of a commit about what virtual servers would no longer serve. */
#ifndef NORIA_IPVS_EFFECTS_H
#define NORIA_IPVS_EFFECTS_H

#include "agent/preview/preview.h"

/** The engine's part of the preview. */
extern const struct preview_part ipvs_effects;

#endif
