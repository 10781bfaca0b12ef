/*
 * What the health check backend may do as root: it may start noria-checks.
 */
#include "privilege/grants.h"

static const struct granted_program programs[] = {
    {.name = "noria-checks", .companion = true},
    {.name = NULL},
};

const struct grants health_grants = {.programs = programs};
