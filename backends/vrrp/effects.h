/* Tells the preview of a commit about addresses that would go, move or clash. */
#ifndef NORIA_VRRP_EFFECTS_H
#define NORIA_VRRP_EFFECTS_H

#include "agent/preview/preview.h"

/** The engine's part of the preview. */
extern const struct preview_part vrrp_effects;

#endif
