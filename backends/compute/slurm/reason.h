/*
 * Works out from a node's Reason text why the node is drained or down. Slurm has no flag that says
 * who has drained a node.
 *
 * The functions are pure. Any thread.
 */
#ifndef NORIA_COMPUTE_SLURM_REASON_H
#define NORIA_COMPUTE_SLURM_REASON_H

#include "backends/compute/slurm/state.h"

/**
 * The prefix of the reasons that the agent sets. Except for the three below, they mean that a
 * health check has failed.
 */
#define REASON_OURS "noria: "
#define REASON_HOST REASON_OURS "host: "
#define REASON_MAINTENANCE REASON_OURS "its member of the device group is in maintenance"
#define REASON_LEAVING                                                                             \
    REASON_OURS "it has left the configuration, and stays until its jobs have ended"

/**
 * Return whether Slurm or a health check has set the node's reason because of a failure.
 * @param slurm_user SlurmUser of slurm.conf, or "".
 */
bool compute_reason_is_failure(const struct compute_node *node, const char *slurm_user);

/** Return whether a node that is down has the reason that it rebooted without an order. */
bool compute_reason_is_reboot(const struct compute_node *node);

#endif
