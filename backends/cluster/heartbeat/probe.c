/*
 * Resources are reported as stopped only when two consecutive passes of the status check find
 * stopped resources. One pass is not enough, because Heartbeat reports that a node owns its groups
 * a moment before it starts them.
 *
 * Heartbeat starts the groups that prefer this node by a message to itself, which it can lose (see
 * commands.c). It then owns groups that run nowhere, and never tries again. The agent repeats
 * the message rather than starting the group, so that Heartbeat orders the start with its moves.
 */
#include "backends/cluster/heartbeat/probe.h"

#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/program/program.h"
#include "backends/cluster/heartbeat/groups.h"
#include "backends/cluster/heartbeat/haresources.h"
#include "backends/cluster/model/area.h"
#include "base/process.h"
#include "base/timer.h"

/*
 * The intervals between passes over the resources. SOON_MS applies after a change, or after a
 * resource was first found stopped. STOPPED_MS applies while a resource stays stopped, and USUAL_MS
 * otherwise. LIMIT_MS is the timeout of one check.
 */
#define SOON_MS 2000
#define STOPPED_MS 10000
#define USUAL_MS 60000

#define LIMIT_MS 30000

/* The exit status of "ResourceManager status" for a resource that does not run. */
#define NOT_RUNNING 3

/* The script that has Heartbeat start a group. With HA_DONTASK, the peer is not asked first. */
#define REQUEST NORIA_HEARTBEAT_SCRIPTS "/req_resource"

bool heartbeat_is_running(const struct heartbeat_probe *probe)
{
    const long own = probe->program ? program_pid(probe->program) : -1;
    AUTO_CLOSEDIR DIR *processes = opendir("/proc");
    for (struct dirent *one; processes && (one = readdir(processes));) {
        const struct process_stat process = process_read((pid_t)strtol(one->d_name, NULL, 10));
        if (!strcmp(process.name, "ResourceManager") && process.state != 'Z' &&
            process.group != own)
            return true;
    }
    return false;
}

/* Add a name to a list, which may be NULL. */
static void append(char **list, const char *name)
{
    char *longer = xformat("%s%s ", *list ? *list : " ", name);
    free(*list);
    *list = longer;
}

static void end_round(struct heartbeat_probe *probe)
{
    program_cancel(probe->program);
    probe->program = NULL;
    free(probe->names);
    free(probe->found);
    probe->names = probe->next = probe->found = NULL;
    probe->requests = false;
}

static void begin_round(uv_timer_t *timer);
static void ask(struct heartbeat_probe *probe);

/* List the names that add() chooses from haresources, and go to the first one. */
static void list_names(struct heartbeat_probe *probe,
                       void (*add)(void *arg, const struct haresource *resource))
{
    AUTO_FREE char *haresources = haresources_read();
    if (haresources)
        haresources_each(haresources, add, probe);
    probe->next = probe->names ? probe->names + 1 : NULL;
}

static void add_missed_group(void *arg, const struct haresource *resource)
{
    struct heartbeat_probe *probe = arg;
    if (resource->name != resource->group || !heartbeat_is_local(resource->node) ||
        !heartbeat_is_stopped(probe->watch, resource->name))
        return;
    log_warning(AREA_CLUSTER, "Heartbeat has taken the group %s, which does not run; starting it",
                resource->group);
    append(&probe->names, resource->group);
}

static void request_missed_groups(uv_timer_t *timer)
{
    struct heartbeat_probe *probe = timer->data;
    probe->requests = true;
    if (heartbeat_runs(probe->watch))
        list_names(probe, add_missed_group);
    ask(probe);
}

static bool holds_local(const struct heartbeat_watch *watch)
{
    return !strcmp(watch->held, "all") || !strcmp(watch->held, "local");
}

static void conclude(struct heartbeat_probe *probe)
{
    const bool found = probe->found, sure = probe->suspects && !heartbeat_is_running(probe);
    const bool missed = found && sure && probe->watch->awaits_start;
    if (!found || sure) {
        heartbeat_watch_set_stopped(probe->watch, probe->found);
        probe->watch->awaits_start = !holds_local(probe->watch);
    }
    probe->suspects = found;
    end_round(probe);
    if (missed && holds_local(probe->watch))
        uv_timer_start(probe->due, request_missed_groups, 0, 0);
    else
        uv_timer_start(probe->due, begin_round, !found ? USUAL_MS : sure ? STOPPED_MS : SOON_MS, 0);
}

static void on_answer(void *arg, const struct program_result *result);

static void ask(struct heartbeat_probe *probe)
{
    char *end = probe->next ? strchr(probe->next, ' ') : NULL;
    char *status[] = {HEARTBEAT_MANAGER, "status", probe->next, NULL};
    char *request[] = {REQUEST, probe->next, NULL};
    const struct cluster_node *local = cluster_node_local(probe->watch->state);
    const struct program_variable as_owner[] = {
        {"HA_DONTASK", "yes"}, {"HA_CURHOST", local ? local->name : ""}, {NULL, NULL}};
    struct program_options options = {.arguments = probe->requests ? request : status,
                                      .variables = probe->requests ? as_owner : NULL,
                                      .unconfined = true,
                                      .limit_ms = LIMIT_MS,
                                      .done = on_answer,
                                      .arg = probe};
    if (end) {
        *end = '\0';
        probe->program = program_start(probe->watch->host->loop, &options);
    } else if (probe->requests) {
        heartbeat_probe_resume(probe);
    } else {
        conclude(probe);
    }
}

static void on_answer(void *arg, const struct program_result *result)
{
    struct heartbeat_probe *probe = arg;
    probe->program = NULL;
    if (result->status == NOT_RUNNING)
        append(&probe->found, probe->next);
    probe->next += strlen(probe->next) + 1;
    ask(probe);
}

/*
 * Add a resource to the list to check, if this node owns the resource and the agent has written its
 * script. The status action of other scripts may be unreliable.
 */
static void add_name(void *arg, const struct haresource *resource)
{
    struct heartbeat_probe *probe = arg;
    if (!heartbeat_holds(probe->watch, resource->node) || strpbrk(resource->name, "/:"))
        return;
    AUTO_FREE char *script = heartbeat_read(HEARTBEAT_SCRIPTS, resource->name);
    if (script && strstr(script, HEARTBEAT_MARK))
        append(&probe->names, resource->name);
}

static void begin_round(uv_timer_t *timer)
{
    struct heartbeat_probe *probe = timer->data;
    if (!*probe->held || !heartbeat_runs(probe->watch))
        return;
    list_names(probe, add_name);
    ask(probe);
}

void heartbeat_probe_pause(struct heartbeat_probe *probe)
{
    end_round(probe);
    uv_timer_stop(probe->due);
    probe->paused = true;
}

void heartbeat_probe_resume(struct heartbeat_probe *probe)
{
    end_round(probe);
    probe->paused = probe->suspects = false;
    uv_timer_start(probe->due, begin_round, SOON_MS, 0);
}

void heartbeat_probe_follow(struct heartbeat_probe *probe)
{
    const char *held = probe->watch->moves ? "" : probe->watch->held;
    const bool idle = !probe->program && !uv_is_active((uv_handle_t *)probe->due);
    const bool same = !strcmp(probe->held, held);
    snprintf(probe->held, sizeof(probe->held), "%s", held);
    if (*probe->watch->held && !holds_local(probe->watch))
        probe->watch->awaits_start = true;
    if (!same)
        heartbeat_watch_set_stopped(probe->watch, NULL);
    if (!probe->paused && (idle || !same))
        heartbeat_probe_resume(probe);
}

void heartbeat_probe_begin(struct heartbeat_probe *probe, struct heartbeat_watch *watch)
{
    probe->watch = watch;
    probe->due = timer_new(watch->host->loop, probe);
}
