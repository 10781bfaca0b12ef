/*
 * The device group as a part of the agent: its start, its settings and its shutdown.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/group/internal.h"
#include "agent/group/judge.h"
#include "agent/group/mib/member_table.h"
#include "agent/transaction/gate.h"

#define TICK_MS 1000

struct log_area log_area_group = {.name = "group"};

void group_set_server(struct group *group, const struct group_server *server)
{
    if (group)
        group->server = server;
}

/*
 * Read the group's settings from running. A timer does this every second, outside any transaction,
 * because applying them cannot fail.
 */
static void read_settings(struct group *group, const struct snapshot *running)
{
    const struct lyd_node *settings = lookup_container(group->agent->schema, running, GROUP_PATH);
    const unsigned timeout_ms = (unsigned)leaf_number(settings, "failure-timeout");
    if (timeout_ms != group->timeout_ms && group->transport && !group_is_leaving(group))
        transport_update(group->transport, &group->membership, timeout_ms);
    group->timeout_ms = timeout_ms;
    group->away_seconds = (unsigned)leaf_number_or(settings, "away-alarm-delay", 60);
}

static void on_tick(uv_timer_t *timer)
{
    struct group *group = timer->data;
    if (group->agent->ending)
        return;
    read_settings(group, group->agent->running);
    if (group->unstored)
        group_keep(group, &group->membership);
    group_exchange_tick(group);
    group_key_tick(group);
    group_probes_tick(group);
    group_link_tick(group);
    group_finish_leaving(group);
    if (!group->task.busy)
        group_start_ring(group);
    group_summaries_tick(group);
    group_observe(group);
    if (!group->membership.self && !group->unstored)
        uv_timer_stop(timer);
}

static void open_timer(struct group *group, uv_timer_t *timer)
{
    uv_timer_init(&group->agent->loop, timer);
    timer->data = group;
    group->holders++;
}

static void load(struct group *group)
{
    CLEANUP(error_clear) struct error err = {0};
    char fault[sizeof(group->fault)];
    const char *folder = group->agent->options.state_dir;
    /*
     * A missing membership file is an error if the journal says that this node is a member of a
     * group. Leaving a group cannot lead to that state, because it updates the journal before it
     * removes the file.
     */
    if (membership_load(folder, &group->membership, &err) == DONE && !group->membership.self &&
        transactions_view(group->agent->transactions)->grouped)
        fail(&err, TAG_OPERATION_FAILED, NULL,
             "The journal is that of a member, and %s/" GROUP_FOLDER "/members is missing.",
             folder);
    if (err.outcome == DONE)
        return;
    group->unreadable = true;
    snprintf(fault, sizeof(fault),
             "%.400s Restore that file and restart the agent, or run 'noria group leave' here and "
             "join anew.",
             error_message(&err));
    group_set_fault(group, fault);
}

static enum outcome group_start(struct backend *backend, const struct snapshot *running,
                                struct error *err)
{
    struct group *group = xcalloc(1, sizeof(*group));
    uv_mutex_init(&group->lock);
    group->agent = backend->agent;
    backend->data = backend->agent->group = group;
    open_timer(group, &group->tick);
    open_timer(group, &group->restart);
    uv_timer_start(&group->tick, on_tick, TICK_MS, TICK_MS);
    group_exchange_open(group);
    group_tunnels_open(group);
    read_settings(group, running);
    group_summaries_open(group);
    load(group);
    group_put(group, &group->membership);
    group_recall_duties(group);
    group_start_ring(group);
    backend_report_up(backend);
    return DONE;
}

void group_release(struct group *group)
{
    if (--group->holders)
        return;
    group_summaries_free(group);
    uv_mutex_destroy(&group->lock);
    explicit_bzero(group, sizeof(*group));
    free(group);
}

static void on_closed(uv_handle_t *handle)
{
    group_release(handle->data);
}

static void group_stop(struct backend *backend)
{
    struct group *group = backend->data;
    group->stopping = true;
    if (group->task.busy)
        group_task_end(group, fail(group_task_error(group), TAG_OPERATION_FAILED, NULL,
                                   "The agent is ending."));
    group_tunnels_close(group);
    group_probes_close(group);
    group_stop_asking(group);
    transport_end(group->transport);
    backend->data = backend->agent->group = NULL;
    uv_close((uv_handle_t *)&group->tick, on_closed);
    uv_close((uv_handle_t *)&group->restart, on_closed);
}

static const char *const claims[] = {GROUP_PATH, NULL};

static const struct yang_module modules[] = {{.name = GROUP_MODULE}, {.name = NULL}};

static const struct backend_operation operations[] = {
    {.path = "/" GROUP_MODULE ":invite", .run = group_invite},
    {.path = "/" GROUP_MODULE ":join", .run = group_join},
    {.path = "/" GROUP_MODULE ":enter", .run = group_enter},
    {.path = "/" GROUP_MODULE ":leave", .run = group_leave},
    {.path = "/" GROUP_MODULE ":remove-member", .run = group_remove_member},
    {.path = "/" GROUP_MODULE ":add-link", .run = group_add_link},
    {.path = "/" GROUP_MODULE ":remove-link", .run = group_remove_link},
    {0},
};

const struct backend_ops group_backend = {
    .name = "group",
    .summary = "the device group: its members, and the ring between them",
    .claims = claims,
    .operations = operations,
    .modules = modules,
    .log_area = AREA_GROUP,
    .tables = group_tables,
    .conditions = &group_conditions,
    .start = group_start,
    .prepare = backend_step_nothing,
    .apply = backend_step_nothing,
    .revert = backend_step_nothing,
    .operational = group_operational,
    .stop = group_stop,
};
