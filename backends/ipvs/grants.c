/*
 * What the IPVS backend may do as root.
 */
#include "privilege/grants.h"

static const struct granted_program programs[] = {
    {.name = "noria-guard", .companion = true},
    {.name = NULL},
};

const struct grants ipvs_grants = {.programs = programs};
