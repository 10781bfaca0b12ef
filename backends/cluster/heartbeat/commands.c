/*
 * Standby and takeover with Heartbeat.
 *
 * Heartbeat's scripts write a message to its FIFO in three pieces. An alarm interrupts the reader
 * each second, and a message that is incomplete at that moment is lost. Heartbeat also ignores a
 * request while either node is busy. So a request is repeated once if nothing moves.
 */
#include "backends/cluster/heartbeat/commands.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "agent/program/command.h"
#include "backends/cluster/heartbeat/haresources.h"
#include "base/string_match.h"
#include "base/timer.h"
#include "distribution.h"

#define STANDBY NORIA_HEARTBEAT_SCRIPTS "/hb_standby"
#define TAKEOVER NORIA_HEARTBEAT_SCRIPTS "/hb_takeover"

/*
 * The timeout of hb_standby and hb_takeover. They only pass a message to Heartbeat, so if they take
 * longer, Heartbeat hangs.
 */
#define LIMIT_MS 10000

/* After so long without a move, a request is repeated. */
#define REPEAT_MS 5000

/* Sets of resources, by the node that they prefer. */
enum { SET_LOCAL = 1, SET_FOREIGN = 2, SET_ALL = 3 };

static const char *const set_names[] = {"none", "local", "foreign", "all"};

struct heartbeat_command {
    struct heartbeat_commands *commands;
    LIST_ENTRY(heartbeat_command) link;
    /** A copy of the operator's command, with its strings set to NULL. */
    struct cluster_command order;
    unsigned set;            /**< The SET_* of resources to move, or 0 for none. */
    bool here;               /**< The resources move to this node, not away from it. */
    struct program *program; /**< The running program, or NULL. */
    uv_timer_t *due;         /**< The timeout for the resources to settle. */
    uv_timer_t *repeat;      /**< Sends the request again. */
};

/* Report a command's outcome, remove the command from the list, and free it. */
static void finish(struct heartbeat_command *command, enum outcome outcome, bool settled,
                   struct error *err)
{
    LIST_REMOVE(command, link);
    program_cancel(command->program);
    command->order.done(command->order.arg, outcome, settled, err);
    error_clear(err);
    timer_free(command->due);
    timer_free(command->repeat);
    free(command);
}

static unsigned set_of(const char *name)
{
    const int set = string_index(name, set_names, COUNT(set_names));
    return set < 0 ? 0 : (unsigned)set;
}

static bool has_moved(const struct heartbeat_command *command)
{
    const struct heartbeat_watch *watch = command->commands->watch;
    unsigned held = set_of(watch->held) & command->set;
    return !watch->moves && (*watch->held || !command->set) &&
           held == (command->here ? command->set : 0);
}

static bool is_settled(const struct heartbeat_command *command)
{
    const struct cluster_state *state = command->commands->watch->state;
    for (size_t i = 0; state && i < state->resource_count; i++)
        if (state->resources[i].state == CLUSTER_RESOURCE_STARTING)
            return false;
    return has_moved(command);
}

static void on_due(uv_timer_t *timer)
{
    struct heartbeat_command *command = timer->data;
    struct error err = {0};
    finish(command, DONE, is_settled(command), &err);
}

static void start(struct heartbeat_command *command);

static void on_repeat(uv_timer_t *timer)
{
    struct heartbeat_command *command = timer->data;
    if (!command->program && heartbeat_runs(command->commands->watch) &&
        !command->commands->watch->moves && !has_moved(command))
        start(command);
}

static void follow(struct heartbeat_command *command)
{
    struct error err = {0};
    if (command->program)
        return;
    if (is_settled(command))
        finish(command, DONE, true, &err);
    else if (!uv_is_active((uv_handle_t *)command->due))
        uv_timer_start(command->due, on_due, (uint64_t)command->order.wait * 1000, 0);
}

static void on_done(void *arg, const struct program_result *result)
{
    struct heartbeat_command *command = arg;
    struct error err = {0};
    command->program = NULL;
    if (command_succeeded(result))
        follow(command);
    else
        finish(command, command_fail(&err, NULL, command->here ? TAKEOVER : STANDBY, result), false,
               &err);
}

static void start(struct heartbeat_command *command)
{
    char *arguments[] = {command->here ? TAKEOVER : STANDBY, (char *)set_names[command->set], NULL};
    struct program_options options = {
        .arguments = arguments, .limit_ms = LIMIT_MS, .done = on_done, .arg = command};
    command_start(command->commands->watch->host->loop, options, &command->program);
}

/* The state of a search in haresources for the resource that an operator's command names. */
struct search {
    const char *name;
    /** The resource's preferred node and its group; "" if it is not found. */
    char preferred[256], group[256];
    char other[256]; /**< Another group that prefers the same node, or "". */
};

static void find_group(void *arg, const struct haresource *resource)
{
    struct search *search = arg;
    if (strcmp(resource->name, search->name) != 0 || *search->group)
        return;
    snprintf(search->preferred, sizeof(search->preferred), "%s", resource->node);
    snprintf(search->group, sizeof(search->group), "%s", resource->group);
}

static void find_other(void *arg, const struct haresource *resource)
{
    struct search *search = arg;
    if (!strcasecmp(resource->node, search->preferred) &&
        strcmp(resource->group, search->group) != 0)
        snprintf(search->other, sizeof(search->other), "%s", resource->group);
}

static void each_resource(struct search *search,
                          void (*found)(void *arg, const struct haresource *resource))
{
    AUTO_FREE char *text = haresources_read();
    if (text)
        haresources_each(text, found, search);
}

/*
 * Plan the move of a resource's group. Reject the move if another group prefers the same node,
 * because Heartbeat would move both groups.
 */
static enum outcome plan_move(struct heartbeat_command *command,
                              const struct cluster_command *order, const char *local,
                              struct error *err)
{
    struct search search = {.name = order->target};
    each_resource(&search, find_group);
    each_resource(&search, find_other);
    if (!*search.group)
        return refuse(err, TAG_DATA_MISSING, NULL, "%s has no resource %s any more.", HARESOURCES,
                      order->target);
    if (*search.other)
        return refuse(err, TAG_OPERATION_NOT_SUPPORTED, NULL,
                      "Heartbeat moves all that prefers node %s together, and with %s also %s: "
                      "use standby and online of the nodes.",
                      search.preferred, search.group, search.other);
    const char *to = order->verb == CLUSTER_MOVE ? order->node : search.preferred;
    command->set = strcasecmp(search.preferred, local) ? SET_FOREIGN : SET_LOCAL;
    command->here = !strcasecmp(to, local);
    return DONE;
}

/*
 * Return whether a resource has left `node` for the node that it prefers, and has failed there. The
 * end of a standby must bring that resource back, too.
 */
static bool has_stranded(const struct cluster_state *state, const char *node)
{
    for (size_t i = 0; i < state->resource_count; i++) {
        const char *keeper = state->resources[i].stranded;
        struct search search = {.name = state->resources[i].name};
        if (!keeper || !strcmp(keeper, node))
            continue;
        each_resource(&search, find_group);
        if (!strcasecmp(search.preferred, keeper))
            return true;
    }
    return false;
}

/* Reject an operator's command that Heartbeat does not support, and suggest an alternative. */
static enum outcome lacks(enum cluster_verb verb, struct error *err)
{
    const char *instead =
        verb == CLUSTER_MAINTENANCE ? "stop Heartbeat, or use standby"
        : verb == CLUSTER_FENCE || verb == CLUSTER_RESTART
            ? "it fences a node that fails, by 'stonith_host' in ha.cf, and never at a wish"
        : verb == CLUSTER_STOP ? "take the resource out of the configuration"
        : verb == CLUSTER_BAN  ? "use move, or standby of the node"
                               : "mend the resource, then use move";
    return refuse(err, TAG_OPERATION_NOT_SUPPORTED, NULL, "Heartbeat cannot do that: %s.", instead);
}

static enum outcome plan(struct heartbeat_command *command, const struct cluster_command *order,
                         struct error *err)
{
    const struct cluster_state *state = command->commands->watch->state;
    const struct cluster_node *own = cluster_node_local(state);
    const char *local = own ? own->name : "";
    size_t online = 0;
    for (size_t i = 0; state && i < state->node_count; i++)
        online += state->nodes[i].state == CLUSTER_NODE_ONLINE;
    if (order->verb == CLUSTER_SETTLE || order->verb == CLUSTER_START)
        /* With Heartbeat, no command can stop a resource, so "start" has nothing to do. */
        return DONE;
    if (order->verb != CLUSTER_STANDBY && order->verb != CLUSTER_ONLINE &&
        order->verb != CLUSTER_MOVE && order->verb != CLUSTER_CLEAR)
        return lacks(order->verb, err);
    if (online < 2)
        return fail(err, TAG_OPERATION_FAILED, NULL,
                    "Resources can move only while both nodes are online.");
    if (order->verb == CLUSTER_MOVE || order->verb == CLUSTER_CLEAR)
        return plan_move(command, order, local, err);
    bool this_node = !strcmp(order->target, local), standby = order->verb == CLUSTER_STANDBY;
    command->here = this_node != standby;
    command->set = standby ? SET_ALL : this_node ? SET_LOCAL : SET_FOREIGN;
    if (!standby && has_stranded(state, order->target))
        command->set = SET_ALL;
    return DONE;
}

/* Earlier commands are no longer repeated, because they may contradict the new one. */
static void repeat_only(struct heartbeat_command *command)
{
    for (struct heartbeat_command *earlier = LIST_NEXT(command, link); earlier;
         earlier = LIST_NEXT(earlier, link))
        uv_timer_stop(earlier->repeat);
    uv_timer_start(command->repeat, on_repeat, REPEAT_MS, 0);
}

void heartbeat_commands_begin(struct heartbeat_commands *commands,
                              const struct cluster_command *order)
{
    struct error err = {0};
    struct heartbeat_command *command = xcalloc(1, sizeof(*command));
    command->commands = commands;
    enum outcome outcome = plan(command, order, &err);
    if (outcome != DONE) {
        free(command);
        order->done(order->arg, outcome, false, &err);
        error_clear(&err);
        return;
    }
    command->order = *order;
    command->order.target = command->order.node = NULL;
    LIST_INSERT_HEAD(&commands->list, command, link);
    command->due = timer_new(commands->watch->host->loop, command);
    command->repeat = timer_new(commands->watch->host->loop, command);
    if (command->set)
        repeat_only(command);
    if (is_settled(command))
        finish(command, DONE, true, &err);
    else if (command->set && !has_moved(command))
        start(command);
    else
        follow(command);
}

void heartbeat_commands_follow(struct heartbeat_commands *commands)
{
    for (struct heartbeat_command *command = LIST_FIRST(&commands->list), *next; command;
         command = next) {
        next = LIST_NEXT(command, link);
        follow(command);
    }
}

void heartbeat_commands_end(struct heartbeat_commands *commands)
{
    for (struct heartbeat_command *command; (command = LIST_FIRST(&commands->list));) {
        struct error err = {0};
        // NOLINTNEXTLINE(clang-analyzer-unix.Malloc): finish() also changes the list's head
        finish(command,
               fail(&err, TAG_OPERATION_FAILED, NULL, "The agent no longer watches the cluster."),
               false, &err);
    }
}
