/*
 * A stand-in for the ipvs backend: virtual servers that reach no kernel, so that the agent alone
 * can be measured and tested where the kernel has no IPVS.
 */
#include "backends/null/backend.h"

static const char *const stand_in_claims[] = {"/noria-virtual-server:virtual-servers",
                                              "/noria-director:directors", NULL};

const struct backend_ops null_servers_backend = {
    .name = "null-servers",
    .summary = "virtual servers that reach no kernel: for tests",
    .claims = stand_in_claims,
    .metrics = null_metrics,
    .start = backend_start_at_once,
    .prepare = backend_step_nothing,
    .apply = backend_step_nothing,
    .revert = backend_step_nothing,
};

const struct backend_ops *const backend_stand_ins[] = {&null_servers_backend, NULL};
