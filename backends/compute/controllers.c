/*
 * Queries whether the controllers are reachable, and fetches the active controller's statistics.
 */
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "backends/compute/compute.h"

#define OUTPUT_MAX 65536
#define LIMIT_MS 15000

/* The number of polls between two pings. */
#define PING_TURN 4

/* Parse a line of "scontrol ping", such as "Slurmctld(primary) at head is UP". */
static void on_ping_line(void *arg, const char *line)
{
    struct compute *compute = arg;
    struct compute_controller controller = {0};
    char state[8];
    if (sscanf(line, "Slurmctld(%15[^)]) at %255s is %7s", controller.role, controller.name,
               state) != 3)
        return;
    controller.answers = !strcmp(state, "UP");
    if (compute->asked_count < COMPUTE_CONTROLLERS)
        compute->asked[compute->asked_count++] = controller;
}

static void on_pinged(void *arg, const struct command_fault *fault)
{
    struct compute *compute = arg;
    size_t count = fault ? 0 : compute->asked_count;
    compute->ping_turn = compute->reading.turn + PING_TURN;
    compute->asked_count = 0;
    if (compute->ending || !compute->file)
        return;
    uv_mutex_lock(&compute->lock);
    memcpy(compute->view.controllers, compute->asked, sizeof(compute->asked));
    compute->view.controller_count = count;
    uv_mutex_unlock(&compute->lock);
    compute_observe(compute);
}

void compute_ask_controllers(struct compute *compute)
{
    const struct command_callbacks callbacks = {
        .line = on_ping_line, .done = on_pinged, .arg = compute};
    if (compute->reading.busy || compute->reading.turn <= compute->ping_turn)
        return;
    compute->ping_turn = UINT_MAX;
    console_run(compute->reader, compute->file, "ping", &callbacks);
}

/* Return the number that follows a label in sdiag's output, or 0 if the label is missing. */
static uint64_t figure(const char *text, const char *name)
{
    const char *at = strstr(text, name);
    return at ? strtoull(at + strlen(name), NULL, 10) : 0;
}

static void on_figures(void *arg, const struct program_result *result)
{
    struct compute *compute = arg;
    const char *text = result->output.text;
    compute->statistics = NULL;
    struct compute_figures figures = {
        .known = !result->fault && !result->status && strstr(text, "Last cycle:"),
        .last_cycle = (uint32_t)figure(text, "Last cycle:"),
        .longest_cycle = (uint32_t)figure(text, "Max cycle:"),
        .pending = (uint32_t)figure(text, "Jobs pending:"),
        .running = (uint32_t)figure(text, "Jobs running:"),
        .completed = figure(text, "Jobs completed:"),
        .failed = figure(text, "Jobs failed:"),
    };
    uv_mutex_lock(&compute->lock);
    compute->view.figures = figures;
    uv_mutex_unlock(&compute->lock);
}

void compute_ask_figures(struct compute *compute)
{
    char *arguments[] = {"sdiag", NULL};
    const struct program_variable variables[] = {{"SLURM_CONF", compute->file}, {0}};
    const struct program_options options = {.arguments = arguments,
                                            .variables = variables,
                                            .output_max = OUTPUT_MAX,
                                            .limit_ms = LIMIT_MS,
                                            .done = on_figures,
                                            .arg = compute};
    if (!compute->statistics && compute->view.state && atomic_exchange(&compute->wanted, false))
        compute->statistics = program_start(compute->backend->loop, &options);
}
