/*
 * The programs that the VRRP backend may run as root.
 */
#include "privilege/grants.h"

static const struct granted_program programs[] = {
    {.name = "env", .options = {"--ignore-signal=TERM"}},
    {.name = "keepalived", .daemon = true},
    {.name = "noria-guard", .companion = true},
    {.name = "noria-log", .companion = true, .daemon = true},
    {.name = NULL},
};

const struct grants vrrp_grants = {.programs = programs};
