/*
 * Takes the resources down when the node shuts down. A peer then goes on at once. Otherwise it
 * would hold its writes until it has missed this node, after the network has stopped.
 */
#include <stdlib.h>

#include "agent/core/agent.h"
#include "agent/program/shutdown.h"
#include "backends/volume/volume.h"

struct leaving {
    struct volume_job job; /* Must be first, for the cast from a job. */
    struct use use;
    bool done;
};

static void run(struct volume_job *job)
{
    struct leaving *leaving = (struct leaving *)job;
    struct use *use = &leaving->use;
    struct command tool = {.hurry = use->ledger->hurry};
    leaving->done =
        use_end(use) &&
        (volume_tool_run(&tool, ARGUMENTS("drbdsetup", "down", use->ledger->resource)) ||
         volume_fail(use->fault, "%s", tool.text));
}

static void on_run(struct volume_job *job)
{
    struct leaving *leaving = (struct leaving *)job;
    const char *name = leaving->use.ledger->resource;
    if (leaving->done)
        log_notice(AREA_VOLUME, "%s: taken down, as the node shuts down", name);
    else
        log_error(AREA_VOLUME, "%s: not taken down before the node ends: %s", name,
                  job->ran ? leaving->use.fault : VOLUME_NOT_RUN);
    free(leaving->use.volumes);
    free(leaving);
}

static struct leaving *plan(const struct volume *volume, const struct volume_runtime *runtime)
{
    const struct lyd_node *node = volume_node_of(volume, runtime->name);
    struct leaving *leaving = xcalloc(1, sizeof(*leaving));

    volume_use_of(volume, runtime, node, &leaving->use);
    leaving->job = (struct volume_job){.run = run, .done = on_run};
    leaving->use.whole = leaving->use.compelled = true;
    leaving->use.primary = true; /* A promotion may be under way. */
    return leaving;
}

struct volume_job *volume_leave_plan(const struct volume *volume)
{
    struct volume_job *jobs = NULL;
    if (!shutdown_is_under_way(volume->backend->agent->options.run_dir))
        return NULL;
    for (size_t i = 0; i < volume->runtime_count; i++) {
        const struct volume_runtime *runtime = &volume->runtimes[i];
        if (!drbd_resource_find(&volume->table, runtime->name))
            continue;
        struct leaving *leaving = plan(volume, runtime);
        leaving->job.next = jobs;
        jobs = &leaving->job;
    }
    return jobs;
}

void volume_leave(struct volume *volume, struct volume_job *jobs)
{
    atomic_store(&volume->ending, false); /* The flag would abort the programs. */
    for (struct volume_job *next; jobs; jobs = next) {
        next = jobs->next;
        volume_job_start(volume, jobs);
    }
    while (volume->jobs)
        uv_run(volume->backend->loop, UV_RUN_ONCE);
    atomic_store(&volume->ending, true);
}
