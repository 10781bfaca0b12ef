#include "backends/compute/slurm/reason.h"

#include <fnmatch.h>
#include <string.h>

/*
 * A pattern for the reasons that mean a failure: the texts that Slurm 22.05 and 24.11 pass to
 * drain_nodes(), set_node_down() and stepd_drain_node(), and the prefix of the usual
 * HealthCheckProgram. The reason's user is no help here, as it is root for slurmd and operators
 * alike.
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
    /* A reason set by slurmctld's user means a failure, except for reboots and power saving. */
    const bool by_controller = node->reason_user && !strcmp(node->reason_user, slurm_user) &&
                               strcmp(slurm_user, "root") != 0 &&
                               !(node->flags & (COMPUTE_OFF | COMPUTE_REBOOT)) &&
                               !has_reason(node, "*reboot @(issued|complete)");
    return by_controller || has_reason(node, FAILURES);
}

/*
 * Slurm 24.11 keeps the reason "reboot issued" after an ordered reboot, and a later unexpected
 * reboot does not replace it. Only then is a responding node down with that reason.
 */
bool compute_reason_is_reboot(const struct compute_node *node)
{
    return has_reason(node, "Node unexpectedly rebooted") ||
           (!(node->flags & (COMPUTE_SILENT | COMPUTE_OFF | COMPUTE_REBOOT)) &&
            has_reason(node, "*reboot issued"));
}
