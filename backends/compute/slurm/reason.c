#include "backends/compute/slurm/reason.h"

#include <fnmatch.h>
#include <string.h>

/*
 * The texts that Slurm 22.05 and 24.11 pass to drain_nodes(), set_node_down() and
 * stepd_drain_node(), and that of the usual HealthCheckProgram. slurmd signs as root, as an
 * operator does.
 */
#define FAILURES                                                                                   \
    "@(Prolog error|Epilog error|Prolog/Epilog failure|Job env setup error|Kill task failed|"      \
    "batch job complete failure|Duplicate jobid|SlurmdSpoolDir is full|Bad core count|"            \
    "Low @(CPUs|RealMemory|TmpDisk|socket)|CoreSpec differ|gres/|Could not unpack gres|"           \
    "Invalid KNL modes|Cannot collect energy data|switch_g_job_postfini failed|Not responding|"    \
    "Node unexpectedly rebooted|ResumeTimeout reached|*reboot timed out|NO NETWORK ADDRESS|NHC:)*"

static bool has_reason(const struct compute_node *node, const char *pattern)
{
    return node->reason && !fnmatch(pattern, node->reason, FNM_EXTMATCH);
}

bool compute_reason_is_failure(const struct compute_node *node, const char *slurm_user)
{
    if (has_reason(node, REASON_OURS "*"))
        return !has_reason(node, REASON_HOST "*") && !has_reason(node, REASON_LEAVING) &&
               !has_reason(node, REASON_MAINTENANCE);
    /* slurmctld also signs the reasons of reboots and of power saving. */
    const bool by_controller = node->reason_user && !strcmp(node->reason_user, slurm_user) &&
                               strcmp(slurm_user, "root") != 0 &&
                               !(node->flags & (COMPUTE_OFF | COMPUTE_REBOOT)) &&
                               !has_reason(node, "*reboot @(issued|complete)");
    return by_controller || has_reason(node, FAILURES);
}

/* Slurm 24.11 keeps the reason of a reboot by order, and the next reboot, without an order, does
 * not replace it. No other node that answers is down with this reason. */
bool compute_reason_is_reboot(const struct compute_node *node)
{
    return has_reason(node, "Node unexpectedly rebooted") ||
           (!(node->flags & (COMPUTE_SILENT | COMPUTE_OFF | COMPUTE_REBOOT)) &&
            has_reason(node, "*reboot issued"));
}
