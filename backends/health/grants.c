/*
 * What health checks may do as root.
 */
#include "privilege/grants.h"

static const struct granted_program programs[] = {
    {.name = "noria-checks", .companion = true},
    {.name = NULL},
};

const struct grants health_grants = {.programs = programs};
