/*
 * Reports which jobs are still running on this machine while it is in maintenance.
 *
 * The Slurm controller drains the node (health.c). Only controllers have the pool in their
 * configuration, so other machines cannot query Slurm through it. The jobs are therefore found
 * through the sockets of slurmstepd, which are named SPOOL/NODE_JOB.STEP.
 */
#include <fnmatch.h>
#include <stdio.h>
#include <string.h>

#include "backends/compute/compute.h"

#define AGAIN_MS 1000
#define STEP_SOCKET "* /*_+([0-9]).+([0-9.])\n"

/*
 * Collect the IDs of the jobs that run on this machine.
 * @return false if the list of sockets cannot be read.
 */
static bool find_jobs(struct host_names *jobs)
{
    char line[512];
    AUTO_FCLOSE FILE *sockets = fopen("/proc/self/net/unix", "re");
    if (!sockets)
        return false;
    while (fgets(line, sizeof(line), sockets)) {
        char *mark = strrchr(line, '_');
        if (!mark || fnmatch(STEP_SOCKET, line, FNM_EXTMATCH))
            continue;
        mark[strcspn(mark, ".")] = '\0';
        host_names_add(jobs, mark + 1);
    }
    host_names_unique(jobs);
    return true;
}

static void on_due(uv_timer_t *timer)
{
    compute_report_jobs(timer->data);
}

void compute_report_jobs(void *arg)
{
    struct compute *compute = arg;
    struct agent *agent = compute->backend->agent;
    const bool wanted = readiness_in_maintenance(agent);
    CLEANUP(host_names_free) struct host_names jobs = {0};
    char text[96] = "";
    if (wanted && !find_jobs(&jobs))
        snprintf(text, sizeof(text), "an unknown number of jobs of Slurm");
    else if (jobs.count > 1)
        snprintf(text, sizeof(text), "%zu jobs of Slurm", jobs.count);
    else if (jobs.count)
        snprintf(text, sizeof(text), "job %.20s of Slurm", *jobs.names);
    readiness_set_remaining(agent, "compute", *text ? text : NULL);
    if (wanted)
        uv_timer_start(&compute->jobs_due, on_due, AGAIN_MS, 0);
}
