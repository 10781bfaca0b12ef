/*
 * Detects virtual servers that conflict because they need the same IPVS service. YANG's "unique"
 * catches the conflict if both name a single address. This module catches it if one of them is a
 * group or has extra ports. Core thread.
 */
#ifndef NORIA_IPVS_VALIDATE_H
#define NORIA_IPVS_VALIDATE_H

#include "backends/ipvs/director/directors.h"
#include "backends/ipvs/director/part.h"

/**
 * Check that no other virtual server needs an IPVS service that `part`, one director's share of a
 * change, wants. The check costs nothing if no virtual server is a group, and scans all virtual
 * servers if the change touches a group.
 * @return REFUSED (data-not-unique) on a conflict, with the path of the changed virtual server.
 */
enum outcome ipvs_rivals_check(const struct ipvs_directors *directors, const struct snapshot *after,
                               const struct ipvs_part *part, struct error *err);

#endif
