/*
 * Applies the history's configuration, and runs the program noria-history that stores it.
 */
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/event/agent_conditions.h"
#include "agent/metrics/history.h"
#include "agent/metrics/history_settings.h"
#include "agent/metrics/worker.h"
#include "agent/program/child_watch.h"
#include "agent/program/program.h"
#include "agent/transaction/renames.h"
#include "base/log.h"
#include "base/stall.h"
#include "base/string_match.h"
#include "base/timer.h"
#include "distribution.h"

#define NAME "noria-history"
#define HISTORY "/noria-metrics-history:metrics-history"
#define SAMPLES_MOST 4 /* the most samples that may be queued; later ones are dropped */
#define GRACE_MS 10000 /* time for the program to flush its data when it is stopped */
#define AGAIN_MS 1000  /* the first delay before a restart; it doubles each time */
#define AGAIN_MOST 60000
#define STEADY_NS UINT64_C(60000000000) /* a run this long resets the restart delay */

struct metrics_history {
    struct backend *backend;
    struct history_settings *settings; /* The settings in effect. Owned. */
    bool ready;                        /* The sampler runs. */
    struct program *program;
    struct child_watch *watch;
    /* When the program was last started, and the delay before its next restart. */
    uint64_t since, wait;
    uv_timer_t *again;
    struct worker *worker; /* The thread that feeds the program, or NULL. */
    struct history_feed *feed;
    struct rename_follower renames;
};

/* A sample on its way to the program. */
struct ipc_message {
    struct history_feed *feed;
    struct sample *sample;
};

/* Sending samples to noria-history. */

static void feed(void *arg)
{
    struct ipc_message *message = arg;
    /*
     * Tell the stall detector to ignore the wait that follows. It is a wait for noria-history,
     * which has its own watchdog.
     */
    stall_work_end();
    history_feed_send(message->feed, message->sample);
    sample_unref(message->sample);
    free(message);
}

static void on_sample(void *arg, struct sample *sample, const struct snapshot *running)
{
    struct metrics_history *history = arg;
    struct ipc_message *message = xmalloc(sizeof(*message));
    *message = (struct ipc_message){history->feed, sample_ref(sample)};
    if (worker_post(history->worker, feed, message))
        return;
    log_debug(AREA_AGENT, "the history lacks a sample: " NAME " is too slow");
    sample_unref(sample);
    free(message);
}

/*
 * Rename the history files of a renamed configuration entry. The entry's metrics are found by their
 * first label, which is named like the entry's YANG list.
 */
static void on_rename(void *arg, const struct rename *rename)
{
    const struct metrics_history *history = arg;
    if (rename->phase != RENAME_STORED || !history->feed)
        return;
    history_feed_rename(history->feed, rename->unit->list->name, rename->from, rename->to);
    sampler_hurry(history->backend->agent->sampler);
}

/* The program. */

static void start_program(struct metrics_history *history);

static void on_again(uv_timer_t *timer)
{
    start_program(timer->data);
}

static void on_line(void *arg, const char *line)
{
    const char *trouble = after_prefix(line, "trouble "), *damaged = after_prefix(line, "damaged ");
    struct metrics_history *history = arg;
    if (damaged) {
        log_error(AREA_AGENT, "%s is damaged: the history may lack values, or have wrong ones",
                  damaged);
        return;
    }
    /*
     * Report the backend as up only once the program has printed a status line. Starting it proves
     * nothing, because it might exit at once.
     */
    backend_report_up(history->backend);
    if (trouble)
        agent_fault_begins(history->backend->agent, AGENT_HISTORY_NOT_KEPT, HISTORY, NULL, "%s.",
                           trouble);
    else
        agent_fault_ends(history->backend->agent, AGENT_HISTORY_NOT_KEPT, HISTORY, NULL, NULL);
}

static void on_end(void *arg, const struct program_result *result)
{
    struct metrics_history *history = arg;
    char text[PROGRAM_ENDING_SIZE];
    history->program = NULL;
    if (result->fault == PROGRAM_NO_FILE)
        backend_report_down(history->backend, "The program " NAME " is not installed: it is in "
                                              "the package " NORIA_PACKAGE_HISTORY ".");
    else
        backend_report_down(history->backend, NAME " %s: %.200s", program_ending(result, text),
                            result->errors.text);
    if (uv_hrtime() - history->since > STEADY_NS)
        history->wait = AGAIN_MS;
    uv_timer_start(history->again, on_again, history->wait, 0);
    history->wait = history->wait * 2 < AGAIN_MOST ? history->wait * 2 : AGAIN_MOST;
}

static void start_program(struct metrics_history *history)
{
    AUTO_FREE char **arguments = history_settings_arguments(history->settings, (char *)NAME);
    struct program_options options = {.arguments = arguments,
                                      .output_max = 512,
                                      .errors_max = 512,
                                      .grace_ms = GRACE_MS,
                                      .line = on_line,
                                      .done = on_end,
                                      .arg = history};
    history->since = uv_hrtime();
    history->program = program_start(history->backend->loop, &options);
}

/* Starting and stopping the recording. */

static void begin(struct metrics_history *history)
{
    struct agent *agent = history->backend->agent;
    if (!history->ready || !history->settings->enabled) {
        if (history->ready)
            agent_fault_ends(agent, AGENT_HISTORY_NOT_KEPT, HISTORY, NULL,
                             "No history is kept any more.");
        backend_report_up(history->backend);
        return;
    }
    history->wait = AGAIN_MS;
    backend_report_up(history->backend);
    start_program(history);
    history->watch = child_watch_start(
        &agent->loop, &(struct child_watch_options){.name = NAME, .program = &history->program});
    history->feed = history_feed_new(agent, history->settings);
    history->worker = worker_new(SAMPLES_MOST);
    if (!history->worker || !sampler_follow(agent->sampler, on_sample, history))
        backend_report_down(history->backend, "There is no memory, or no thread, for the history.");
}

static void end(struct metrics_history *history)
{
    uv_timer_stop(history->again);
    sampler_leave(history->backend->agent->sampler, on_sample, history);
    if (history->feed)
        history_feed_cut(history->feed);
    worker_free(history->worker);
    history_feed_free(history->feed);
    program_cancel(history->program);
    child_watch_end(history->watch);
    history->watch = NULL;
    history->worker = NULL;
    history->feed = NULL;
    history->program = NULL;
}

static struct metrics_history *find_history(const struct agent *agent)
{
    for (size_t i = 0; i < agent->backend_count; i++)
        if (agent->backends[i].ops == &metrics_history_backend)
            return agent->backends[i].data;
    return NULL;
}

void metrics_history_start(struct agent *agent)
{
    struct metrics_history *history = find_history(agent);
    history->ready = true;
    begin(history);
}

void metrics_history_stop(struct agent *agent)
{
    struct metrics_history *history = find_history(agent);
    if (!history)
        return;
    end(history);
    history->ready = false;
}

/* The callbacks of backend_ops. */

static enum outcome start(struct backend *backend, const struct snapshot *running,
                          struct error *err)
{
    struct metrics_history *history = xcalloc(1, sizeof(*history));
    if (history_settings_new(backend->agent, running, &history->settings, err) != DONE) {
        free(history);
        return FAILED;
    }
    history->backend = backend;
    history->again = timer_new(backend->loop, history);
    history->renames = (struct rename_follower){.told = on_rename, .arg = history};
    renames_follow(backend->agent->transactions, &history->renames);
    backend->data = history;
    return DONE;
}

/*
 * step->plan always holds the settings that are not in effect: the new ones before apply, and the
 * old ones after it.
 */
static void prepare(struct backend *backend, struct backend_step *step)
{
    struct history_settings *settings = NULL;
    enum outcome outcome =
        history_settings_new(backend->agent, step->changes->after, &settings, &step->error);
    step->plan = settings;
    step_done(step, outcome);
}

static void swap(struct backend *backend, struct backend_step *step)
{
    struct metrics_history *history = backend->data;
    struct history_settings *settings = history->settings;
    bool same = history_settings_same(settings, step->plan);
    if (!same)
        end(history);
    history->settings = step->plan;
    step->plan = settings;
    if (!same)
        begin(history);
    step_done(step, DONE);
}

static void release(struct backend *backend, void *plan)
{
    history_settings_free(plan);
}

static void stop(struct backend *backend)
{
    struct metrics_history *history = backend->data;
    backend->data = NULL;
    if (!history)
        return;
    renames_unfollow(backend->agent->transactions, &history->renames);
    timer_free(history->again);
    history_settings_free(history->settings);
    free(history);
}

static const char *const claims[] = {HISTORY, NULL};

static const struct yang_module modules[] = {{.name = "noria-metrics-history"}, {.name = NULL}};

static const struct backend_operation operations[] = {
    {"/noria-metrics-history:read-metrics-history", history_run_read, true},
    {"/noria-metrics-history:draw-metrics-history", history_run_draw, true},
    {0},
};

const struct backend_ops metrics_history_backend = {
    .name = "metrics-history",
    .summary = "history of metrics, in files of RRDtool",
    .claims = claims,
    .modules = modules,
    .operations = operations,
    .start = start,
    .prepare = prepare,
    .apply = swap,
    .revert = swap,
    .release = release,
    .stop = stop,
};
