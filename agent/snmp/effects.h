/* What the SNMP settings add to the preview of a commit. Core thread. */
#ifndef NORIA_SNMP_EFFECTS_H
#define NORIA_SNMP_EFFECTS_H

#include "agent/preview/preview.h"

/** Names the source addresses of trap targets, and the keys of users, that a member cannot use. */
extern const struct preview_part snmp_effects;

#endif
