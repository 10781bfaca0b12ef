/*
 * Runs the program noria-heartbeat, and handles the cases where it hangs, exits or is not
 * installed.
 */
#include "backends/cluster/heartbeat/watch.h"

#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "agent/program/program.h"
#include "backends/cluster/heartbeat/engine.h"
#include "backends/cluster/heartbeat/groups.h"
#include "backends/cluster/heartbeat/haresources.h"
#include "backends/cluster/heartbeat/status.h"
#include "base/array.h"
#include "base/clock.h"
#include "base/milliseconds.h"

#define NAME "noria-heartbeat"

/*
 * The retry intervals: for checking whether a stopped Heartbeat has started, and for restarting
 * noria-heartbeat.
 */
#define ABSENT_MS 2000
#define AGAIN_MS 1000

/*
 * noria-heartbeat prints a line at least every 10 s. If it prints nothing for this long, Heartbeat
 * has hung and is blocking it.
 */
#define SILENT_MS 15000

/*
 * The exit statuses of noria-heartbeat: Heartbeat is not running, or has stopped since the program
 * started.
 */
#define NOT_RUNNING 1
#define CONNECTION_LOST 2

static void on_due(uv_timer_t *timer);

/* Publish a state, taking over the reference. */
static void publish_state(struct heartbeat_watch *watch, struct cluster_state *state)
{
    state->last_change = clock_now();
    cluster_state_unref(watch->state);
    watch->state = cluster_state_ref(state);
    watch->host->changed(watch->host, state);
}

/*
 * Publish a state without any details of the cluster.
 * @param reason A static string that says why nothing is known, or NULL if Heartbeat is not
 *     running.
 */
static void publish_unknown(struct heartbeat_watch *watch, const char *reason)
{
    const struct cluster_state *known = watch->state;
    if (known && known->membership != CLUSTER_SERVICE_RUNNING && known->reason == reason)
        return;
    if (!reason)
        watch->awaits_start = true; /* the next Heartbeat begins without groups */
    struct cluster_state *state = cluster_state_new();
    state->engine = reason ? heartbeat_engine.name : NULL;
    state->membership = reason ? CLUSTER_SERVICE_UNKNOWN : CLUSTER_SERVICE_STOPPED;
    state->manager = state->membership;
    state->reason = reason;
    publish_state(watch, state);
}

/* Return whether the other node is a member of the cluster, so that its files can be compared. */
static bool has_other(const struct cluster_state *state)
{
    bool found = false;
    for (size_t i = 0; i < state->node_count; i++)
        found = found || (!state->nodes[i].local && state->nodes[i].member == CLUSTER_YES);
    return found;
}

bool heartbeat_runs(const struct heartbeat_watch *watch)
{
    return watch->state && watch->state->membership == CLUSTER_SERVICE_RUNNING;
}

bool heartbeat_is_local(const char *node)
{
    struct utsname own;
    uname(&own);
    return !strcasecmp(node, own.nodename);
}

bool heartbeat_is_stopped(const struct heartbeat_watch *watch, const char *resource)
{
    char word[260];
    snprintf(word, sizeof(word), " %.255s ", resource);
    return watch->stopped && strstr(watch->stopped, word);
}

bool heartbeat_holds(const struct heartbeat_watch *watch, const char *preferred)
{
    return !strcmp(watch->held, "all") ||
           !strcmp(watch->held, heartbeat_is_local(preferred) ? "local" : "foreign");
}

static void add_failure(struct cluster_state *state, const struct cluster_resource *resource,
                        const char *node)
{
    char text[384];
    snprintf(text, sizeof(text), "%.255s_status", resource->name);
    struct cluster_failure failure = {
        .code = 7, .operation = cluster_text(state, text), .node = node, .result = "not running"};
    snprintf(text, sizeof(text), "start it by '" HEARTBEAT_MANAGER " takegroup %.255s'",
             resource->member_of ? resource->member_of : resource->name);
    failure.reason = cluster_text(state, text);
    ARRAY_APPEND(state->failures, state->failure_count, state->failure_room, failure);
}

static void note_stopped(const struct heartbeat_watch *watch, struct cluster_state *state)
{
    for (size_t i = 0; watch->stopped && !watch->moves && i < state->resource_count; i++) {
        struct cluster_resource *resource = &state->resources[i];
        struct cluster_node *node =
            resource->place_count ? cluster_node(state, resource->places[0].node) : NULL;
        if (!node || !node->local || !heartbeat_is_stopped(watch, resource->name))
            continue;
        resource->state = CLUSTER_RESOURCE_STOPPED;
        resource->failed = true;
        resource->place_count = 0;
        node->resources--;
        add_failure(state, resource, node->name);
    }
}

static void take_report(struct heartbeat_watch *watch)
{
    if (!watch->last)
        return;
    struct cluster_state *state = cluster_state_new();
    AUTO_FREE char *haresources = haresources_read(), *report = xstrdup(watch->last);
    state->engine = heartbeat_engine.name;
    watch->moves = strstr(report, "\nresources transition\n");
    heartbeat_status_add(report, haresources, watch->held, state);
    note_stopped(watch, state);
    if (has_other(state))
        state->differ = cluster_text(state, watch->differ);
    publish_state(watch, state);
}

void heartbeat_watch_refresh(struct heartbeat_watch *watch)
{
    if (watch->program && heartbeat_runs(watch))
        take_report(watch);
}

void heartbeat_watch_set_stopped(struct heartbeat_watch *watch, const char *names)
{
    if (!strcmp(watch->stopped ? watch->stopped : "", names ? names : ""))
        return;
    free(watch->stopped);
    watch->stopped = xstrdup(names);
    heartbeat_watch_refresh(watch);
}

/*
 * Handle a line from a second noria-heartbeat process, which reports the files that differ between
 * the nodes. It is a separate process because only one Heartbeat client may send messages.
 */
static void on_files_line(void *arg, const char *line)
{
    struct heartbeat_watch *watch = arg;
    const char *names = strncmp(line, "files ", 6) != 0 ? "" : line + 6;
    if (!strcmp(watch->differ, names))
        return;
    snprintf(watch->differ, sizeof(watch->differ), "%s", names);
    heartbeat_watch_refresh(watch);
}

static void compare_files(struct heartbeat_watch *watch);

static void on_files_end(void *arg, const struct program_result *result)
{
    struct heartbeat_watch *watch = arg;
    watch->files = NULL;
    if (result->status == CONNECTION_LOST && watch->program)
        compare_files(watch);
}

static void compare_files(struct heartbeat_watch *watch)
{
    char *arguments[] = {(char *)NAME, "files", NULL};
    struct program_options options = {.arguments = arguments,
                                      .output_max = 512,
                                      .line = on_files_line,
                                      .done = on_files_end,
                                      .arg = watch};
    if (!watch->files)
        watch->files = program_start(watch->host->loop, &options);
}

static void on_line(void *arg, const char *line)
{
    struct heartbeat_watch *watch = arg;
    uv_timer_start(&watch->due, on_due, SILENT_MS, 0);
    if (!strcmp(line, "end") || !strcmp(line, "same"))
        watch->host->answered = milliseconds_now();
    if (!strcmp(line, "end")) {
        free(watch->last);
        watch->last = watch->report.length ? text_take(&watch->report) : NULL;
        take_report(watch);
    } else if (strcmp(line, "same") != 0) {
        text_printf(&watch->report, "%s\n", line);
        return;
    }
    watch->heard(watch->arg);
}

static void on_end(void *arg, const struct program_result *result)
{
    struct heartbeat_watch *watch = arg;
    watch->program = NULL;
    text_free(&watch->report);
    if (result->fault)
        publish_unknown(watch, "The program " NAME " is not installed, so that nothing is known of "
                               "Heartbeat.");
    else if (result->status == NOT_RUNNING)
        publish_unknown(watch, NULL);
    bool absent = result->fault || result->status == NOT_RUNNING;
    uv_timer_start(&watch->due, on_due, absent ? ABSENT_MS : AGAIN_MS, 0);
}

static void start(struct heartbeat_watch *watch)
{
    char *arguments[] = {(char *)NAME, NULL};
    struct program_options options = {
        .arguments = arguments, .output_max = 512, .line = on_line, .done = on_end, .arg = watch};
    watch->program = program_start(watch->host->loop, &options);
    compare_files(watch);
    uv_timer_start(&watch->due, on_due, SILENT_MS, 0);
}

static void on_due(uv_timer_t *timer)
{
    struct heartbeat_watch *watch = timer->data;
    if (watch->program) {
        program_cancel(watch->program);
        watch->program = NULL;
        text_free(&watch->report);
        publish_unknown(watch, "Heartbeat does not answer.");
        uv_timer_start(&watch->due, on_due, AGAIN_MS, 0);
    } else if (!access(HEARTBEAT_SOCKET, F_OK)) {
        start(watch);
    } else {
        publish_unknown(watch, NULL);
        uv_timer_start(&watch->due, on_due, ABSENT_MS, 0);
    }
}

void heartbeat_watch_begin(struct heartbeat_watch *watch)
{
    uv_timer_init(watch->host->loop, &watch->due);
    watch->due.data = watch;
    uv_timer_start(&watch->due, on_due, 0, 0);
}

void heartbeat_watch_end(struct heartbeat_watch *watch, uv_close_cb closed)
{
    program_cancel(watch->program);
    program_cancel(watch->files);
    watch->program = watch->files = NULL;
    text_free(&watch->report);
    free(watch->last);
    free(watch->stopped);
    cluster_state_unref(watch->state);
    watch->last = watch->stopped = NULL;
    watch->state = NULL;
    uv_close((uv_handle_t *)&watch->due, closed);
}
