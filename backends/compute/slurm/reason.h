/*
 * What the reason of a node says about its cause. Slurm has no flag for who has drained a node.
 *
 * Pure functions; any thread.
 */
#ifndef NORIA_COMPUTE_SLURM_REASON_H
#define NORIA_COMPUTE_SLURM_REASON_H

#include "backends/compute/slurm/state.h"

/** The beginning of the agent's own reasons. All but those below are of failed health checks. */
#define REASON_OURS "noria: "
#define REASON_HOST REASON_OURS "host: "
#define REASON_MAINTENANCE REASON_OURS "its member of the device group is in maintenance"
#define REASON_LEAVING                                                                             \
    REASON_OURS "it has left the configuration, and stays until its jobs have ended"

/**
 * Whether Slurm or a health check has set the reason after a failure.
 * @param slurm_user SlurmUser of slurm.conf, or "".
 */
bool compute_reason_is_failure(const struct compute_node *node, const char *slurm_user);

/** Whether the reason of a node that is down is a reboot that nobody has ordered. */
bool compute_reason_is_reboot(const struct compute_node *node);

#endif
