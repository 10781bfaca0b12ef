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
#include "backends/cluster/heartbeat/agreement.h"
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

static void tell_findings(struct heartbeat_watch *watch)
{
    json_t *notes = json_object();
    for (size_t i = 0; i < watch->findings->count; i++)
        json_object_set_new(notes, watch->findings->resources[i].name,
                            json_integer(watch->findings->resources[i].own));
    watch->host->tell(watch->host, notes);
}

/* Publish a state, taking over the reference. */
static void publish_state(struct heartbeat_watch *watch, struct cluster_state *state)
{
    state->last_change = clock_now();
    cluster_state_unref(watch->state);
    watch->state = cluster_state_ref(state);
    watch->host->changed(watch->host, state);
    tell_findings(watch);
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
    if (!reason) { /* A killed Heartbeat leaves its resources running. The next one holds none. */
        watch->awaits_start = true;
        *watch->held = '\0';
    }
    if (!reason && watch->findings->count)
        heartbeat_watch_list(watch);
    struct cluster_state *state = cluster_state_new();
    state->engine = reason ? heartbeat_engine.name : NULL;
    state->membership = reason ? CLUSTER_SERVICE_UNKNOWN : CLUSTER_SERVICE_STOPPED;
    state->manager = state->membership;
    state->reason = reason;
    publish_state(watch, state);
    watch->heard(watch->arg);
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

bool heartbeat_holds(const struct heartbeat_watch *watch, const char *preferred)
{
    return !strcmp(watch->held, "all") ||
           !strcmp(watch->held, heartbeat_is_local(preferred) ? "local" : "foreign");
}

/* The context of heartbeat_watch_list(). */
struct listing {
    const struct heartbeat_watch *watch;
    struct heartbeat_findings new;
};

static void list_resource(void *arg, const struct haresource *line)
{
    struct listing *listing = arg;
    const struct heartbeat_watch *watch = listing->watch;
    const struct heartbeat_resource *known = heartbeat_findings_get(watch->findings, line->name);
    struct heartbeat_resource resource = known ? *known : (struct heartbeat_resource){0};
    const bool held = heartbeat_holds(watch, line->node);
    /* At the agent's start, nothing says that Heartbeat starts what it holds. */
    if (!known || held != resource.held) {
        resource.own = !held ? FOUND_IDLE : watch->state ? FOUND_STARTING : FOUND_NOTHING;
        resource.stopped_since = 0;
    }
    AUTO_FREE char *script =
        strpbrk(line->name, "/:") ? NULL : heartbeat_read(HEARTBEAT_SCRIPTS, line->name);
    resource.written = script && strstr(script, HEARTBEAT_MARK);
    resource.standard =
        resource.written ? heartbeat_script_is_standard(script) : haresource_is_address(line->name);
    resource.held = held;
    resource.name = xstrdup(line->name);
    resource.group = xstrdup(line->group);
    ARRAY_APPEND(listing->new.resources, listing->new.count, listing->new.room, resource);
}

/* With "auto_failback legacy", Heartbeat does not record which groups a node holds. */
void heartbeat_watch_list(const struct heartbeat_watch *watch)
{
    struct listing listing = {.watch = watch};
    AUTO_FREE char *haresources = haresources_read();
    AUTO_FREE char *ha_cf = heartbeat_read(HEARTBEAT_FOLDER, "ha.cf");
    if (haresources && ha_cf && heartbeat_failback(ha_cf) != FAILBACK_LEGACY)
        haresources_each(haresources, list_resource, &listing);
    heartbeat_findings_drop_repeated(&listing.new);
    heartbeat_findings_clear(watch->findings);
    *watch->findings = listing.new;
}

/* Read the other node's findings. Return whether any has changed. */
static bool read_peer(const struct heartbeat_watch *watch, const struct cluster_state *state)
{
    const struct cluster_node *peer = NULL;
    bool changed = false;
    for (size_t i = 0; i < state->node_count; i++)
        peer = state->nodes[i].local ? peer : &state->nodes[i];
    for (size_t i = 0; peer && i < watch->findings->count; i++) {
        struct heartbeat_resource *resource = &watch->findings->resources[i];
        const unsigned told = watch->host->told(watch->host, peer->name, resource->name);
        changed |= told != resource->peer;
        resource->peer = told;
    }
    return changed;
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
    heartbeat_watch_list(watch);
    read_peer(watch, state);
    heartbeat_findings_apply(watch->findings, state);
    if (has_other(state))
        state->differ = cluster_text(state, watch->differ);
    publish_state(watch, state);
}

void heartbeat_watch_refresh(struct heartbeat_watch *watch)
{
    if (watch->program && heartbeat_runs(watch))
        take_report(watch);
    else
        tell_findings(watch);
    watch->heard(watch->arg);
}

void heartbeat_watch_hear(struct heartbeat_watch *watch)
{
    if (heartbeat_runs(watch) && read_peer(watch, watch->state))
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
    heartbeat_findings_clear(watch->findings);
    cluster_state_unref(watch->state);
    watch->last = NULL;
    watch->state = NULL;
    uv_close((uv_handle_t *)&watch->due, closed);
}
