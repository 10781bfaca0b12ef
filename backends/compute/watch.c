/*
 * Monitors the pool. Once a second, a cheap poll asks slurmctld whether anything has changed. The
 * full state is read only after a change.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/event/conditions.h"
#include "backends/compute/judge.h"
#include "base/clock.h"
#include "base/milliseconds.h"
#include "base/string_match.h"

/*
 * Polls run every LOOK_MS, BEGINNING_MS after the start of a wall-clock second. slurmctld's change
 * time stamps have a resolution of one second, so it resends data that has changed in the second
 * before its last reply. Polling early in the second avoids that the data from a poll is sent again
 * for the full read that follows.
 */
#define SECOND INT64_C(1000000000)
#define LOOK_MS 1000
#define BEGINNING_MS 30

/* The number of polls between queries for statistics. */
#define FIGURES_TURN 30

/* The number of polls between retries of a failed reload. */
#define RETRY_TURN 30

/*
 * While a change of the pool waits for jobs to end, those jobs are checked once in this many polls.
 */
#define WAIT_TURN 5

/*
 * slurmctld does not always report a change when a node is powering down, is off, or begins to
 * power up. So while a power change is pending, every LEAVING_TURN-th poll reads the full state.
 */
#define LEAVING_TURN 5

/*
 * After reading the full state, pause for SHARE times as long as the read took. Without the pause,
 * a pool of 10,000 nodes, where something is always changing, would be read continuously. REST_MOST
 * caps the pause, since on a busy machine even a small pool is slow to read.
 */
#define SHARE 20
#define REST_MOST (UINT64_C(5) * 1000000000)

/* Query a node that does not exist: the reply only says whether any node has changed. */
#define PROBE "show node noria-none"

const char *compute_error_text(const char *line)
{
    const char *error = strstr(line, "error: ");
    if (!error && starts_with(line, "slurm_") && strstr(line, ": "))
        return strstr(line, ": ") + 2;
    return error ? error + 7 : NULL;
}

void compute_view_take(struct compute *compute, struct compute_view *view)
{
    uv_mutex_lock(&compute->lock);
    *view = compute->view;
    if (view->state)
        compute_state_ref(view->state);
    uv_mutex_unlock(&compute->lock);
}

void compute_view_end(struct compute_view *view)
{
    compute_state_unref(view->state);
    view->state = NULL;
}

static void set_state(struct compute *compute, struct compute_state *state, const char *reason)
{
    struct compute_state *before = compute->view.state, *last = compute->last;
    const bool replaces_last = state || !compute->file;
    uv_mutex_lock(&compute->lock);
    compute->view.state = state;
    if (replaces_last)
        compute->last = state ? compute_state_ref(state) : NULL;
    snprintf(compute->view.reason, sizeof(compute->view.reason), "%s", reason);
    uv_mutex_unlock(&compute->lock);
    if (state) {
        compute_notify(compute, last, state);
        compute_drift_check_state(compute, state);
        compute_follow_checks(compute);
        compute_lead_servers(compute);
        steering_work_ended(compute->backend->agent);
    } else if (before) {
        log_warning(AREA_COMPUTE, "the state of the pool is unknown: %s", reason);
    }
    compute_observe(compute);
    compute_state_unref(before);
    if (replaces_last)
        compute_state_unref(last);
}

static void begin_look(struct compute *compute)
{
    struct compute_reading *reading = &compute->reading;
    reading->again = false;
    reading->busy = true;
    reading->unchanged = 0;
    reading->begun = uv_hrtime();
    *reading->fault = '\0';
}

/* Finish a poll, and start another if one was requested meanwhile. */
static void rest(struct compute *compute)
{
    compute->reading.busy = false;
    if (compute->reading.again)
        compute_look(compute);
}

static void note_answer(struct compute_reading *reading)
{
    reading->looked = reading->tried = reading->begun;
    reading->answered = milliseconds_now();
}

/*
 * Finish a poll that found no change. The health conditions are normally republished by the
 * periodic pings. If this poll took over a second, republish them here too.
 */
static void end_look(struct compute *compute)
{
    note_answer(&compute->reading);
    if (uv_hrtime() - compute->reading.begun > SECOND)
        compute_observe(compute);
    rest(compute);
}

static void fail_reading(struct compute *compute, const char *fault)
{
    compute->reading.tried = compute->reading.begun;
    if (compute->file && !compute->ending)
        set_state(compute, NULL, fault);
    rest(compute);
}

static void note_fault(void *arg, const char *line)
{
    struct compute *compute = arg;
    const char *error_text = compute_error_text(line);
    if (error_text && !*compute->reading.fault)
        snprintf(compute->reading.fault, sizeof(compute->reading.fault), "%s", error_text);
}

static void keep_answer(void *arg, const char *subject, const char *text)
{
    struct compute_reading *reading = &((struct compute *)arg)->reading;
    char **place = strcmp(subject, "nodes") ? &reading->partitions : &reading->nodes;
    free(*place);
    *place = strdup(text);
}

static void on_read(void *arg, const struct command_fault *fault)
{
    struct compute *compute = arg;
    struct compute_reading *reading = &compute->reading;
    char *nodes = reading->nodes, *partitions = reading->partitions;
    reading->nodes = reading->partitions = NULL;
    if (fault || *reading->fault || compute->ending || !compute->file || !nodes || !partitions) {
        free(nodes);
        free(partitions);
        fail_reading(compute, fault ? fault->text : reading->fault);
        return;
    }
    struct compute_state *state =
        compute_state_parse(compute_add_hidden(compute, nodes), partitions, compute->last);
    uint64_t now = uv_hrtime();
    state->duration = (uint32_t)((now - reading->begun) / 1000);
    uint64_t pause = (now - reading->begun) * SHARE;
    reading->not_before = now + (pause < REST_MOST ? pause : REST_MOST);
    note_answer(reading);
    set_state(compute, state, "");
    rest(compute);
}

static void read_all(struct compute *compute)
{
    const struct command_callbacks callbacks = {
        .done = on_read, .line = note_fault, .output = keep_answer, .arg = compute};
    struct command_queue *queue = command_queue_new();
    command_queue_add(queue, "nodes", ARGUMENTS("show node"));
    command_queue_add(queue, "partitions", ARGUMENTS("show partition"));
    *compute->reading.fault = '\0';
    console_run_queue(compute->reader, compute->file, queue, &callbacks);
}

static void on_probe_line(void *arg, const char *line)
{
    struct compute *compute = arg;
    if (strstr(line, "no change in data"))
        compute->reading.unchanged++;
    else
        note_fault(compute, line);
}

static void on_probed(void *arg, const struct command_fault *fault)
{
    struct compute *compute = arg;
    struct compute_reading *reading = &compute->reading;
    if (fault || *reading->fault || compute->ending || !compute->file)
        fail_reading(compute, fault ? fault->text : reading->fault);
    else if (compute->view.state && reading->unchanged == 2)
        end_look(compute);
    else
        read_all(compute);
}

/* Poll slurmctld to find out whether anything has changed. */
static void look(struct compute *compute)
{
    const struct command_callbacks callbacks = {
        .done = on_probed, .line = on_probe_line, .arg = compute};
    begin_look(compute);
    console_run(compute->reader, compute->file, PROBE, &callbacks);
}

void compute_look(struct compute *compute)
{
    compute->reading.again = true;
    if (compute->reading.busy || !compute->file || compute->ending)
        return;
    begin_look(compute);
    read_all(compute);
}

static uint64_t until_next_second(void)
{
    uint64_t passed = (uint64_t)clock_now() / 1000000 % LOOK_MS;
    return LOOK_MS - passed + BEGINNING_MS;
}

/*
 * Restart scontrol if the clock was set back. slurmctld detects changes by comparing them with the
 * time stamp of its last reply to this scontrol, so it would report none until the clock has caught
 * up. A new scontrol has no such time stamp.
 */
static void renew_if_clock_went_back(struct compute *compute)
{
    int64_t ahead = clock_now() - (int64_t)uv_hrtime();
    if (ahead < compute->reading.ahead - SECOND)
        console_renew(compute->reader);
    compute->reading.ahead = ahead;
}

void compute_tick(uv_timer_t *timer)
{
    struct compute *compute = timer->data;
    unsigned turn = compute->reading.turn++;
    renew_if_clock_went_back(compute);
    compute_ask_controllers(compute);
    if (turn % FIGURES_TURN == 0 || !compute->view.figures.known)
        compute_ask_figures(compute);
    compute_drift_check_file(compute);
    if (compute->reload_failed ? turn % RETRY_TURN == RETRY_TURN - 1
                               : compute->waits && turn % WAIT_TURN == 0)
        compute_reconcile_again(compute);
    if (compute->view.state) {
        compute_follow_checks(compute);
        compute_lead_servers(compute);
    }
    if (!compute->reading.busy && uv_hrtime() >= compute->reading.not_before) {
        if (turn % LEAVING_TURN == 0 && compute->view.state && compute->view.state->leaving_count)
            console_renew(compute->reader);
        look(compute);
    }
    uv_timer_start(timer, compute_tick, until_next_second(), 0);
}

/* Replace `names` with the sorted values of a leaf-list. */
static void take_names(const struct lyd_node *top, const char *leaf, struct host_names *names)
{
    host_names_free(names);
    CHILDREN(top, leaf, child)
        host_names_add(names, lyd_get_value(child));
    host_names_sort(names);
}

void compute_watch(struct compute *compute, const struct snapshot *running)
{
    const struct lyd_node *top = compute_top(compute->backend->schema, running);
    bool wanted = leaf_value(top, "cluster-name");
    char *file = wanted ? xstrdup(leaf_value(top, "configuration-file")) : NULL;
    char *key = wanted ? xstrdup(leaf_value(top, "munge-key")) : NULL;
    take_names(top, "drain-by-checks-of", &compute->checks);
    free(compute->file);
    free(compute->munge_key);
    compute->file = file;
    compute->munge_key = key;
    compute_release_servers(compute, top);
    take_names(top, "follow-nodes", &compute->followers);
    host_names_free(&compute->nodes);
    EACH_ENTRY(compute->backend->schema, running, COMPUTE_TOP "/node", entry)
        host_list_expand(leaf_value(entry->node, "name"), NULL, &compute->nodes, NULL);
    host_names_unique(&compute->nodes);
    if (file) {
        console_renew(compute->reader);
        console_renew(compute->writer);
        if (!uv_is_active((uv_handle_t *)&compute->tick))
            uv_timer_start(&compute->tick, compute_tick, 0, 0);
        compute_look(compute);
        compute_observe(compute);
        return;
    }
    uv_timer_stop(&compute->tick);
    set_state(compute, NULL, "");
    conditions_forget(compute->backend->agent, &compute_conditions, COMPUTE_TOP);
}
