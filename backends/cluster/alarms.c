/*
 * Alarms: each new state is looked through for what is wrong. A condition that has lasted as long
 * as it may is an alarm, and clears with the first state that does not have it.
 */
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "agent/core/agent.h"
#include "agent/event/alarms.h"
#include "backends/cluster/cluster.h"
#include "base/array.h"

/* A condition that passes while resources move or a node starts is no alarm. */
#define PASSING_S 15

/* Changes of files cause no event, so the files are checked at this interval. */
#define FILES_MS 30000

#define TYPE(name) "noria-cluster:cluster-" name

/* All that are raised, for those that an agent before this one has left. */
static const char *const types[] = {
    TYPE("manager-down"),       TYPE("quorum-lost"),         TYPE("nodes-differ"),
    TYPE("node-offline"),       TYPE("node-unclean"),        TYPE("node-inactive"),
    TYPE("link-down"),          TYPE("fencing-unavailable"), TYPE("fencing-failed"),
    TYPE("resource-failed"),    TYPE("resource-stopped"),    TYPE("resource-blocked"),
    TYPE("resource-unmanaged"), TYPE("engines-compete"),     TYPE("quorum-device-down"),
    TYPE("key-exposed"),        TYPE("files-differ"),
};

struct cluster_condition {
    const char *type; /**< A static string. */
    char *resource;   /**< Path of what it is of. Owned. */
    uint64_t since;   /**< Milliseconds of the loop's clock. */
    bool here;        /**< The state that is looked through has it. */
    bool raised;
};

/* One pass over a state. */
struct look {
    struct cluster *cluster;
    uint64_t now;
    uint64_t next; /**< When the first condition that waits becomes an alarm; 0: none waits. */
};

static struct cluster_condition *find(struct cluster_conditions *conditions, const char *type,
                                      const char *resource, uint64_t now)
{
    for (size_t i = 0; i < conditions->count; i++)
        if (!strcmp(conditions->conditions[i].type, type) &&
            !strcmp(conditions->conditions[i].resource, resource))
            return &conditions->conditions[i];
    char *copy = strdup(resource);
    if (!copy || !array_grow(&conditions->conditions, conditions->count, &conditions->room,
                             sizeof(*conditions->conditions))) {
        free(copy);
        return NULL;
    }
    conditions->conditions[conditions->count] =
        (struct cluster_condition){.type = type, .resource = copy, .since = now};
    return &conditions->conditions[conditions->count++];
}

/*
 * Something is wrong.
 * @param seconds How long it may last before it is an alarm.
 * @param list Of the state: "node" or "resource", with a name; NULL: it is of all.
 */
static void wrong(struct look *look, const char *type, enum alarm_severity severity,
                  uint32_t seconds, const char *list, const char *name, const char *format, ...)
    __attribute__((format(printf, 7, 8)));

static void wrong(struct look *look, const char *type, enum alarm_severity severity,
                  uint32_t seconds, const char *list, const char *name, const char *format, ...)
{
    char resource[384], text[512];
    va_list arguments;
    const char *quote = name && strchr(name, '\'') ? "\"" : "'";
    if (list)
        snprintf(resource, sizeof(resource), CLUSTER_TOP "/status/%s[name=%s%s%s]", list, quote,
                 name, quote);
    else
        snprintf(resource, sizeof(resource), CLUSTER_TOP);
    struct cluster_condition *condition =
        find(&look->cluster->conditions, type, resource, look->now);
    if (!condition)
        return;
    condition->here = true;
    uint64_t due = condition->since + (uint64_t)seconds * 1000;
    struct alarm_id id = {.resource = resource, .type = type};
    condition->raised = condition->raised || alarm_is_active(look->cluster->backend->agent, &id);
    if (due > look->now && !condition->raised) {
        look->next = look->next && look->next < due ? look->next : due;
        return;
    }
    va_start(arguments, format);
    vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    alarm_raise(look->cluster->backend->agent, &id, severity, "%s", text);
    condition->raised = true;
}

static void check_node(struct look *look, const struct cluster_node *node)
{
    uint32_t long_while = look->cluster->inactive_delay;
    switch (node->state) {
    case CLUSTER_NODE_UNCLEAN:
        wrong(look, TYPE("node-unclean"), ALARM_CRITICAL, PASSING_S, "node", node->name,
              "The state of node %s is not known, and it has not been fenced.", node->name);
        break;
    case CLUSTER_NODE_OFFLINE:
        if (node->planned && !node->fenced)
            wrong(look, TYPE("node-inactive"), ALARM_MINOR, long_while, "node", node->name,
                  "Node %s has been stopped for a long time.", node->name);
        else
            wrong(look, TYPE("node-offline"), ALARM_MAJOR, 0, "node", node->name,
                  "Node %s has left the cluster%s.", node->name,
                  node->fenced ? ", and was fenced" : "");
        break;
    case CLUSTER_NODE_STANDBY:
    case CLUSTER_NODE_MAINTENANCE:
        wrong(look, TYPE("node-inactive"), ALARM_MINOR, long_while, "node", node->name,
              "Node %s has been in %s for a long time.", node->name,
              cluster_node_state_name(node->state));
        break;
    default:
        break;
    }
}

/* Links are told apart by their node: one alarm names all that are down. */
static void check_links(struct look *look, const struct cluster_node *node)
{
    char numbers[64] = "";
    size_t down = 0;
    for (size_t i = 0; i < node->link_count; i++) {
        size_t length = strlen(numbers);
        if (!node->links[i].connected)
            snprintf(numbers + length, sizeof(numbers) - length, "%s%u", down++ ? ", " : "",
                     node->links[i].number);
    }
    if (down && node->member == CLUSTER_YES)
        wrong(look, TYPE("link-down"), ALARM_MAJOR, 0, "node", node->name,
              "%zu of %zu links to node %s are down: %s.", down, node->link_count, node->name,
              numbers);
}

static const struct cluster_failure *failure_of(const struct cluster_state *state,
                                                const char *resource)
{
    size_t length = strlen(resource);
    for (size_t i = 0; i < state->failure_count; i++)
        if (!strncmp(state->failures[i].operation, resource, length) &&
            (state->failures[i].operation[length] == '_' ||
             state->failures[i].operation[length] == ':'))
            return &state->failures[i];
    return NULL;
}

static void check_resource(struct look *look, const struct cluster_state *state,
                           const struct cluster_resource *resource)
{
    const char *name = resource->name;
    bool stopped = resource->state == CLUSTER_RESOURCE_STOPPED && !resource->disabled;
    const struct cluster_failure *failure =
        stopped || resource->failed ? failure_of(state, name) : NULL;
    if (resource->blocked)
        wrong(look, TYPE("resource-blocked"), ALARM_CRITICAL, 0, "resource", name,
              "Resource %s is blocked.", name);
    if (resource->failed || failure)
        wrong(look, TYPE("resource-failed"), ALARM_MAJOR, 0, "resource", name,
              "Resource %s has failed%s%s on node %s: %s%s%s.", name, failure ? " by " : "",
              failure ? failure->operation : "", failure ? failure->node : "unknown",
              failure && failure->result ? failure->result : "unknown",
              failure && failure->reason ? ": " : "",
              failure && failure->reason ? failure->reason : "");
    else if (stopped)
        wrong(look, TYPE("resource-stopped"), ALARM_MAJOR, PASSING_S, "resource", name,
              "Resource %s is to run, and does not.", name);
    if (!resource->managed && state->maintenance != CLUSTER_YES)
        wrong(look, TYPE("resource-unmanaged"), ALARM_MINOR, look->cluster->inactive_delay,
              "resource", name, "Resource %s has been unmanaged for a long time.", name);
}

/* The last act of fencing of a node counts: one that failed and then succeeded is done. */
static void check_fencing(struct look *look, const struct cluster_state *state)
{
    if (state->fencing == CLUSTER_NO && !look->cluster->without_fencing)
        wrong(look, TYPE("fencing-unavailable"), ALARM_CRITICAL, PASSING_S, NULL, NULL,
              "No node can be fenced.");
    for (size_t i = 0; i < state->fencing_count; i++) {
        const struct cluster_fencing *fencing = &state->fencings[i];
        bool last = true;
        for (size_t j = 0; j < i && last; j++)
            last = strcmp(state->fencings[j].target, fencing->target) != 0;
        if (last && fencing->result && !strcmp(fencing->result, "failed"))
            wrong(look, TYPE("fencing-failed"), ALARM_MAJOR, 0, "node", fencing->target,
                  "Node %s could not be fenced: %s.", fencing->target,
                  fencing->reason ? fencing->reason : "the device does not say why");
    }
}

static void check_nodes(struct look *look, const struct cluster_state *state)
{
    for (size_t i = 0; i < state->node_count; i++) {
        const struct cluster_node *node = &state->nodes[i];
        check_node(look, node);
        check_links(look, node);
        if (node->remote || node->managed == (node->member != CLUSTER_UNTOLD))
            continue;
        wrong(look, TYPE("nodes-differ"), ALARM_MINOR, PASSING_S, "node", node->name,
              node->managed ? "The resource manager knows node %s, but corosync does not."
                            : "corosync knows node %s, but the resource manager does not.",
              node->name);
    }
}

static void check_key(struct look *look)
{
    const char *key = look->cluster->engine->key;
    struct stat file;
    if (!stat(key, &file) && file.st_mode & (S_IRGRP | S_IROTH))
        wrong(look, TYPE("key-exposed"), ALARM_MAJOR, 0, NULL, NULL,
              "Others than root can read the key of the cluster, %s.", key);
    uint64_t again = look->now + FILES_MS;
    look->next = look->next && look->next < again ? look->next : again;
}

static void check_state(struct look *look, const struct cluster_state *state)
{
    check_key(look);
    if (look->cluster->rival)
        wrong(look, TYPE("engines-compete"), ALARM_CRITICAL, 0, NULL, NULL,
              "Two cluster managers run on this node: %s, which is shown, and %s.", state->engine,
              look->cluster->rival);
    if (state->quorate == CLUSTER_NO)
        wrong(look, TYPE("quorum-lost"), ALARM_CRITICAL, 0, NULL, NULL,
              "This part of the cluster has %u votes, and needs %u.", state->votes_total,
              state->votes_needed);
    if (state->device_state && strcmp(state->device_state, "voting") != 0)
        wrong(look, TYPE("quorum-device-down"), ALARM_MAJOR, PASSING_S, NULL, NULL,
              "The quorum device does not vote for this part of the cluster: it is %s.",
              state->device_state);
    if (state->manager == CLUSTER_SERVICE_STOPPED)
        wrong(look, TYPE("manager-down"), ALARM_MAJOR, PASSING_S, NULL, NULL,
              "corosync runs on this node, and pacemaker does not.");
    if (state->differ)
        wrong(look, TYPE("files-differ"), ALARM_MAJOR, PASSING_S, NULL, NULL,
              "The nodes do not have the same files in /etc/ha.d: %s.", state->differ);
    if (state->manager != CLUSTER_SERVICE_RUNNING)
        return;
    if (state->maintenance == CLUSTER_YES)
        wrong(look, TYPE("resource-unmanaged"), ALARM_MINOR, look->cluster->inactive_delay, NULL,
              NULL, "The whole cluster has been in maintenance for a long time.");
    check_fencing(look, state);
    check_nodes(look, state);
    for (size_t i = 0; i < state->resource_count; i++)
        check_resource(look, state, &state->resources[i]);
}

/* Clear what is over. */
static void sweep(struct look *look)
{
    struct cluster_conditions *conditions = &look->cluster->conditions;
    size_t kept = 0;
    for (size_t i = 0; i < conditions->count; i++) {
        struct cluster_condition condition = conditions->conditions[i];
        if (condition.here) {
            condition.here = false;
            conditions->conditions[kept++] = condition;
            continue;
        }
        struct alarm_id id = {.resource = condition.resource, .type = condition.type};
        if (condition.raised)
            alarm_clear(look->cluster->backend->agent, &id, NULL);
        free(condition.resource);
    }
    conditions->count = kept;
}

/*
 * What is unknown says nothing: alarms stay as they are until the engine answers again. Where
 * pacemaker does not run any more, what it said of nodes and resources is over.
 */
void cluster_check(struct cluster *cluster, const struct cluster_state *state)
{
    struct look look = {.cluster = cluster, .now = uv_now(cluster->backend->loop)};
    bool known = !state || (state->membership != CLUSTER_SERVICE_UNKNOWN &&
                            state->manager != CLUSTER_SERVICE_UNKNOWN);
    if (!known)
        return;
    if (state && state->membership == CLUSTER_SERVICE_RUNNING)
        check_state(&look, state);
    sweep(&look);
    for (size_t i = 0; i < sizeof(types) / sizeof(*types) && !cluster->conditions.settled; i++)
        alarm_clear_left(cluster->backend->agent, types[i]);
    cluster->conditions.settled = true;
    if (look.next)
        uv_timer_start(&cluster->due, cluster_due, look.next - look.now, 0);
    else
        uv_timer_stop(&cluster->due);
}

void cluster_conditions_clear(struct cluster_conditions *conditions)
{
    for (size_t i = 0; i < conditions->count; i++)
        free(conditions->conditions[i].resource);
    free(conditions->conditions);
    *conditions = (struct cluster_conditions){0};
}
