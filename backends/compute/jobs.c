/*
 * Lists and cancels jobs with Slurm's programs. There may be very many jobs, so they are read only
 * on request.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/state.h"
#include "agent/datastore/lookup.h"
#include "backends/compute/compute.h"

#define LIMIT_MS 30000
#define LINE_SIZE 4096

/* A pending call that shows or cancels jobs. */
struct asking {
    struct asking *next; /* The next pending call. */
    struct compute *compute;
    struct backend_call *call;
    struct program *program;
    uint32_t limit, count;
    bool more;
};

/*
 * The YANG leaves of a job, in the order of squeue's output format. The name comes last, because it
 * may contain any character.
 */
static const char *const leaves[] = {"id",   "user",  "partition", "state", "elapsed",
                                     "cpus", "nodes", "reason",    "name"};
#define FORMAT "%i|%u|%P|%T|%M|%C|%N|%r|%j"
#define LEAVES COUNT(leaves)

static void on_job(void *arg, const char *line)
{
    struct asking *asking = arg;
    char text[LINE_SIZE], *rest = text;
    struct lyd_node *job = NULL;
    if (asking->count >= asking->limit) {
        asking->more = true;
        return;
    }
    snprintf(text, sizeof(text), "%s", line);
    for (size_t i = 0; i < LEAVES && rest; i++) {
        char *value = rest;
        rest = i + 1 < LEAVES ? strchr(rest, '|') : NULL;
        if (rest)
            *rest++ = '\0';
        else if (i + 1 < LEAVES)
            return; /* The line does not describe a job. */
        for (char *at = value; i == 3 && *at; at++)
            *at |= *at >= 'A' && *at <= 'Z' ? 0x20 : 0;
        if (i == 0 && lyd_new_list(asking->call->reply, NULL, "job", 1, &job, value))
            return;
        if (i && *value)
            lyd_new_term(job, NULL, leaves[i], value, 1, NULL);
    }
    asking->count++;
}

static enum outcome outcome_of(struct backend_call *call, const char *name,
                               const struct program_result *result)
{
    char ending[PROGRAM_ENDING_SIZE];
    const char *error_text = compute_error_text(result->errors.text);
    int length = error_text ? (int)strcspn(error_text, "\n") : 0;
    if (!result->fault && !result->status && !error_text)
        return DONE;
    if (!result->fault && !result->late && error_text && strstr(error_text, "Invalid"))
        return refuse(&call->error, TAG_INVALID_VALUE, NULL, "Slurm refuses this: %.*s.", length,
                      error_text);
    return fail(&call->error, TAG_OPERATION_FAILED, NULL, "'%s' %s: %.*s. Look at slurmctld.", name,
                program_ending(result, ending), length, error_text ? error_text : "");
}

static void end(struct asking *asking, enum outcome outcome)
{
    struct backend_call *call = asking->call;
    struct asking **place = &asking->compute->asking;
    while (*place != asking)
        place = &(*place)->next;
    *place = asking->next;
    free(asking);
    call_done(call, outcome);
}

void compute_jobs_end(struct compute *compute)
{
    while (compute->asking) {
        program_cancel(compute->asking->program);
        end(compute->asking,
            fail(&compute->asking->call->error, TAG_OPERATION_FAILED, NULL, "The agent ends."));
    }
}

static void on_listed(void *arg, const struct program_result *result)
{
    struct asking *asking = arg;
    struct backend_call *call = asking->call;
    enum outcome outcome = outcome_of(call, "squeue", result);
    if (outcome == DONE)
        state_add_flag(call->reply, "more", asking->more);
    end(asking, outcome);
}

static void on_cancelled(void *arg, const struct program_result *result)
{
    struct asking *asking = arg;
    bool over = strstr(result->errors.text, "already completing or completed");
    end(asking, over ? DONE : outcome_of(asking->call, "scancel", result));
}

static void start(struct backend *backend, struct backend_call *call, char *const *arguments,
                  void (*line)(void *arg, const char *line),
                  void (*done)(void *arg, const struct program_result *result))
{
    struct compute *compute = backend->data;
    if (!compute->file) {
        call_done(call, refuse(&call->error, TAG_DATA_MISSING, NULL,
                               "No compute pool is configured: set " COMPUTE_TOP "/cluster-name."));
        return;
    }
    struct asking *asking = xmalloc(sizeof(*asking));
    const struct program_variable variables[] = {
        {"SLURM_CONF", compute->file}, {"LC_ALL", "C.UTF-8"}, {0}};
    const struct program_options options = {.arguments = arguments,
                                            .variables = variables,
                                            .output_max = LINE_SIZE,
                                            .errors_max = LINE_SIZE,
                                            .limit_ms = LIMIT_MS,
                                            .line = line,
                                            .done = done,
                                            .arg = asking};
    *asking = (struct asking){.next = compute->asking,
                              .compute = compute,
                              .call = call,
                              .limit = (uint32_t)leaf_number(call->request, "limit")};
    asking->program = program_start(backend->loop, &options);
    compute->asking = asking;
}

void compute_cancel_job(struct backend *backend, struct backend_call *call)
{
    /* Without --verbose, scancel does not report that a job does not exist. */
    char *arguments[] = {"scancel", "--verbose", (char *)leaf_value(call->request, "job"), NULL};
    start(backend, call, arguments, NULL, on_cancelled);
}

void compute_show_jobs(struct backend *backend, struct backend_call *call)
{
    static const struct {
        const char *leaf;
        char *option;
    } filters[] = {{"user", "--user"},
                   {"partition", "--partition"},
                   {"node", "--nodelist"},
                   {"state", "--states"}};
    char *arguments[16] = {"squeue", "--noheader", "--all", "--format", FORMAT};
    size_t count = 5;
    for (size_t i = 0; i < COUNT(filters); i++) {
        const char *value = leaf_value(call->request, filters[i].leaf);
        if (!value)
            continue;
        arguments[count++] = filters[i].option;
        arguments[count++] = (char *)value;
    }
    start(backend, call, arguments, on_job, on_listed);
}
