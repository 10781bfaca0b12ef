/*
 * What a compute node's maintenance waits for, by the answer of squeue. The node is drained.
 */
#include "backends/compute/compute.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/event/conditions.h"
#include "agent/program/command.h"
#include "agent/readiness/readiness.h"

#include <cmocka.h>

static const struct row {
    const char *name;
    const char *jobs, *doubt; /* a part of each text that remains, or NULL for no text */
    const char *output;
    struct program_result end;
} rows[] =
    {
        {"no job", NULL, NULL, ""},
        {"one job", "job 17 of", NULL, "17\n"},
        {"two jobs", "2 jobs of", NULL, "17\n18\n"},
        {"the controller stops after scontrol", NULL, "does not answer", "", {.status = 1}},
        {"squeue hangs", NULL, "does not answer", "", {.status = -1, .late = true}},
        {"squeue is not installed", NULL, "install", "", {.fault = PROGRAM_NO_FILE}},
},
  *row;

static char jobs[200], doubt[200];

/* In place of the functions that CMakeLists.txt names. */
void start(uv_loop_t *loop, struct program_options options,
           struct program **program) __asm__("__wrap_command_start");
bool has_slurmd(const char *file) __asm__("__wrap_compute_has_slurmd");
void publish(struct agent *agent, const char *scope,
             struct judgement *judgement) __asm__("__wrap_conditions_publish");
bool in_maintenance(const struct agent *agent) __asm__("__wrap_readiness_in_maintenance");
void set_remaining(struct agent *agent, const char *engine,
                   const char *what) __asm__("__wrap_readiness_set_remaining");

void start(uv_loop_t *loop, struct program_options options, struct program **program)
{
    const bool lists_jobs = !strcmp(options.arguments[0], "squeue");
    struct program_result result = lists_jobs ? row->end : (struct program_result){0};
    AUTO_FREE char *output =
        xstrdup(lists_jobs ? row->output : "NodeName=n1 Arch=x86_64\n   State=MIXED+DRAIN\n\n");
    result.output.text = output;
    options.done(options.arg, &result);
}

bool has_slurmd(const char *file)
{
    return true;
}

void publish(struct agent *agent, const char *scope, struct judgement *judgement)
{
    judgement_free(judgement);
}

bool in_maintenance(const struct agent *agent)
{
    return true;
}

void set_remaining(struct agent *agent, const char *engine, const char *what)
{
    snprintf(strcmp(engine, READINESS_DOUBT) ? jobs : doubt, sizeof(jobs), "%s", what ? what : "");
}

static bool says(const char *text, const char *part)
{
    return part ? strstr(text, part) != NULL : !*text;
}

static void only_an_empty_list_of_jobs_ends_the_wait(void **state)
{
    static struct agent agent;
    static char file[] = "no such folder/slurm.conf"; /* The node is a dynamic one. */
    struct backend backend = {.agent = &agent, .loop = &agent.loop};
    assert_int_equal(uv_loop_init(&agent.loop), 0);
    for (row = rows; row < rows + COUNT(rows); row++) {
        struct compute compute = {.backend = &backend, .file = file};
        uv_timer_init(&agent.loop, &compute.own.due);
        compute_follow_duty(&compute);
        uv_close((uv_handle_t *)&compute.own.due, NULL);
        uv_run(&agent.loop, UV_RUN_DEFAULT);
        if (!says(jobs, row->jobs) || !says(doubt, row->doubt))
            fail_msg("%s: the jobs are '%s', and the doubt is '%s'", row->name, jobs, doubt);
    }
    assert_int_equal(uv_loop_close(&agent.loop), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(only_an_empty_list_of_jobs_ends_the_wait)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
