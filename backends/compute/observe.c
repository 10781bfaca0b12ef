/*
 * Gathers the facts about the compute pool, has compute_judge() turn them into health conditions,
 * such as "node down", and publishes those conditions.
 */
#include <errno.h>
#include <sys/stat.h>

#include "agent/core/agent.h"
#include "agent/event/conditions.h"
#include "backends/compute/judge.h"
#include "base/path_probe.h"

/* How long a poll result stays valid. scontrol may take 25 s to reply, and a ping may run first. */
#define FRESH_MS 45000

void compute_observe(struct compute *compute)
{
    struct agent *agent = compute->backend->agent;
    const struct compute_reading *reading = &compute->reading;
    struct stat key = {0};
    if (!compute->file || !compute->munge_key || compute->ending)
        return;
    const int key_error =
        !path_answers(compute->munge_key) || stat(compute->munge_key, &key) ? errno : 0;
    const struct compute_facts facts = {
        .schema = agent->schema,
        .configuration = agent->running,
        .nodes = &compute->nodes,
        .view = &compute->view,
        .slurm_user = conf_top_value(&compute->drift.loaded, "SlurmUser"),
        .key = compute->munge_key,
        .key_error = key_error,
        .key_mode = key.st_mode,
        .changing = compute->change || reading->tried < compute->changed};
    struct judgement judgement = {.table = &compute_conditions,
                                  .fresh_until =
                                      compute->view.state ? reading->answered + FRESH_MS : 0};
    compute_judge(&facts, &judgement);
    conditions_publish(agent, COMPUTE_TOP, &judgement);
}
