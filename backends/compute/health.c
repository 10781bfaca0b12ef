/*
 * Drains and resumes the pool's nodes to follow health checks, operators' drains of whole hosts,
 * and maintenance.
 *
 * A node's drain reason shows who has drained it. The agent's reasons begin with "noria: ", and a
 * drain with any other reason is never touched, unless the controller's boot has caused it. The
 * node's state is queried again right before each drain or resume, because somebody else may have
 * drained it in the meantime.
 *
 * An order also drains a node that is down, since Slurm may end that state at any time. The end of
 * such a drain leaves the node's state alone, and restores its former reason.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "agent/event/published.h"
#include "agent/group/fixed_addresses.h"
#include "agent/program/command.h"
#include "backends/compute/compute.h"
#include "base/clock.h"
#include "base/milliseconds.h"
#include "base/string_match.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"

/* The maximum number of pending drain and resume commands. Further ones wait for the next poll. */
#define ORDERS_MAX 64

#define REASON_SIZE 200

/* A drain or resume command that the agent issues automatically. */
struct automatic {
    struct compute *compute;
    char *node;
    char reason[REASON_SIZE]; /* The drain reason, or "" to resume the node. */
    bool was_drained;         /* The command ends or replaces a drain. */
    char *found; /* The output of 'scontrol show node' just before the command, or NULL. */
};

static void end(struct automatic *automatic)
{
    struct compute *compute = automatic->compute;
    free(automatic->found);
    free(automatic->node);
    free(automatic);
    compute->automatic--;
    compute->decided = uv_hrtime();
    compute_look(compute);
}

static void on_ordered(void *arg, const struct command_fault *fault)
{
    struct automatic *automatic = arg;
    if (fault)
        log_error(AREA_COMPUTE, "cannot %s node %s: %s", *automatic->reason ? "drain" : "resume",
                  automatic->node, fault->text);
    else if (*automatic->reason)
        log_warning(AREA_COMPUTE, "node %s is drained: %s", automatic->node, automatic->reason);
    else
        log_notice(AREA_COMPUTE, "node %s is resumed", automatic->node);
    end(automatic);
}

/* The agent ends only its own drains, and the one for a job that Slurm has forgotten. */
static bool may_end_drain(const struct compute_node *node)
{
    return node->flags & COMPUTE_DRAIN && node->reason &&
           (starts_with(node->reason, REASON_OURS) ||
            compute_reason_is_forgotten_job(node, clock_in(-milliseconds_now() * 1000000)));
}

/* Return scontrol's command, which the caller frees. An empty reason ends the drain. */
static char *format_command(const struct compute_node *node, const char *reason)
{
    const char *former = compute_reason_find_former(node);
    if (!*reason && !former)
        return xformat("update nodename=%s state=resume", node->name);
    AUTO_FREE char *text =
        xformat("%s%s%s", reason, *reason && former ? REASON_FORMER : "", former ? former : "");
    /* Quotes and control characters would end scontrol's argument. */
    for (char *at = text; *at; at++)
        *at = *at == '"' || (unsigned char)*at < ' ' ? '\'' : *at;
    return xformat("update nodename=%s state=%s reason=\"%s\"", node->name,
                   *reason ? "drain" : "undrain", text);
}

static void on_found(void *arg, const struct command_fault *fault)
{
    struct automatic *automatic = arg;
    struct compute *compute = automatic->compute;
    struct compute_state *state =
        automatic->found ? compute_state_parse(automatic->found, NULL, NULL) : NULL;
    const struct compute_node *node = compute_node_find(state, automatic->node);
    const bool wanted =
        node && (automatic->was_drained ? may_end_drain(node) : !(node->flags & COMPUTE_DRAIN));
    AUTO_FREE char *text = wanted ? format_command(node, automatic->reason) : NULL;
    automatic->found = NULL;
    compute_state_unref(state);
    const struct command_callbacks callbacks = {.done = on_ordered, .arg = automatic};
    if (!wanted || compute->ending || !compute->file)
        end(automatic);
    else
        console_run(compute->writer, compute->file, text, &callbacks);
}

static void keep_found(void *arg, const char *subject, const char *text)
{
    struct automatic *automatic = arg;
    automatic->found = strdup(text);
}

static void order(struct compute *compute, const struct compute_node *node, const char *reason)
{
    char text[300];
    if (compute->automatic >= ORDERS_MAX)
        return;
    struct automatic *automatic = xmalloc(sizeof(*automatic));
    const struct command_callbacks callbacks = {
        .output = keep_found, .done = on_found, .arg = automatic};
    *automatic = (struct automatic){.compute = compute,
                                    .node = xstrdup(node->name),
                                    .was_drained = node->flags & COMPUTE_DRAIN};
    snprintf(automatic->reason, sizeof(automatic->reason), "%s", reason);
    snprintf(text, sizeof(text), "show node %.250s", node->name);
    compute->automatic++;
    console_run(compute->writer, compute->file, text, &callbacks);
}

/* Draining nodes by the health checks of real servers. */

/*
 * Copy the latest error message of a real server's health check into `text`. The message comes from
 * the published condition "real-server-down".
 */
static void error_of(const struct compute *compute, const struct steering_key *key,
                     char text[REASON_SIZE])
{
    size_t count = 0;
    char resource[512];
    struct published **taken = conditions_take(compute->backend->agent, &count);
    snprintf(resource, sizeof(resource), SERVERS "[name='%s']/real-server[address='%s'][port='%u']",
             key->virtual_server, key->address, (unsigned)key->port);
    snprintf(text, REASON_SIZE, "its checks fail");
    for (size_t i = 0; i < count; i++) {
        for (size_t j = 0; j < taken[i]->sorted_count; j++) {
            const struct condition *condition = taken[i]->sorted[j];
            if (!strcmp(condition->resource, resource) &&
                !strcmp(condition->kind->name, "real-server-down"))
                snprintf(text, REASON_SIZE, "%s", condition->text);
        }
        published_unref(taken[i]);
    }
    free(taken);
}

static void drain_failed(struct compute *compute, const struct steering_key *key)
{
    struct steering_server server;
    char error[REASON_SIZE], reason[REASON_SIZE];
    steering_read(compute->backend->agent, key, &server);
    const struct compute_node *node = server.verdict.health == STEERING_DOWN
                                          ? compute_node_at(compute->view.state, key->address)
                                          : NULL;
    if (!node || !compute_node_is_free(node))
        return;
    error_of(compute, key, error);
    snprintf(reason, sizeof(reason), REASON_OURS "%.60s: %.120s", key->virtual_server, error);
    order(compute, node, reason);
}

/*
 * Return whether any real server of a virtual server is down. If address is set, consider only the
 * real servers with that address. If it is NULL, consider all, and also drain the nodes of those
 * that are down.
 */
static bool look_at_servers(struct compute *compute, const char *name, const char *address)
{
    struct agent *agent = compute->backend->agent;
    bool down = false;
    CHILDREN(lookup_node(agent->schema, agent->running, SERVERS, name), "real-server", child) {
        const char *own = leaf_value(child, "address");
        if ((address && strcmp(own, address) != 0) || steering_is_removed(child))
            continue;
        const struct steering_key key = steering_key_of(child, name);
        struct steering_server server;
        if (!address)
            drain_failed(compute, &key);
        steering_read(agent, &key, &server);
        down = down || server.verdict.health == STEERING_DOWN;
    }
    return down;
}

/* Return the name of the member that a node is, or else the name of the node's host. */
static const char *member_of(const struct compute *compute, const struct compute_node *node)
{
    const char *host = node->host_name ? node->host_name : node->name;
    const char *member = group_find_member(compute->backend->agent->group, host, node->address);
    return member ? member : host;
}

static bool is_in_maintenance(const struct compute *compute, const struct compute_node *node)
{
    return readiness_member_in_maintenance(compute->backend->agent, member_of(compute, node));
}

/* Whether the cause of a drain has ended, for a node that may_end_drain() accepts. */
static bool is_over(struct compute *compute, const struct compute_node *node)
{
    char reason[STEERING_REASON_SIZE], name[REASON_SIZE];
    const char *address = node->address ? node->address : "";
    if (is_in_maintenance(compute, node))
        return false;
    if (!starts_with(node->reason, REASON_OURS)) {
        CLEANUP(error_clear) struct error err = {0};
        return compute_may_resume(compute, node, &err) == DONE;
    }
    if (starts_with(node->reason, REASON_MAINTENANCE))
        return readiness_member_has_told(compute->backend->agent, member_of(compute, node));
    /*
     * The node was drained because it is being removed. Keep it drained during a change of
     * slurm.conf, since only the change's result shows whether it is still being removed.
     */
    if (starts_with(node->reason, REASON_LEAVING))
        return !compute->change && !compute->reload_failed &&
               !host_names_has(&compute->leaving, node->name);
    if (starts_with(node->reason, REASON_HOST) &&
        steering_host_drains(compute->backend->agent, address, reason))
        return false;
    for (size_t i = 0; i < compute->checks.count; i++) {
        snprintf(name, sizeof(name), REASON_OURS "%.60s: ", compute->checks.names[i]);
        if (starts_with(node->reason, name))
            return !look_at_servers(compute, compute->checks.names[i], address);
    }
    /*
     * No cause remains: the operator's drain of the host has ended, or the virtual server's health
     * checks are no longer configured to drain nodes.
     */
    return true;
}

enum outcome compute_may_resume(struct compute *compute, const struct compute_node *node,
                                struct error *err)
{
    char reason[STEERING_REASON_SIZE];
    if (host_names_has(&compute->leaving, node->name))
        return refuse(err, TAG_IN_USE, NULL,
                      "The node %s has left the configuration, and takes no new jobs. Configure it "
                      "again to use it.",
                      node->name);
    if (is_in_maintenance(compute, node))
        return refuse(err, TAG_IN_USE, NULL,
                      "The member %s is in maintenance. End that first: noria group take-back %s",
                      member_of(compute, node), member_of(compute, node));
    if (node->address && steering_host_drains(compute->backend->agent, node->address, reason))
        return refuse(err, TAG_IN_USE, NULL,
                      "An order for its host drains the node %s. End that order: noria resume "
                      "--host %s",
                      node->name, node->address);
    for (size_t i = 0; node->address && i < compute->checks.count; i++)
        if (look_at_servers(compute, compute->checks.names[i], node->address))
            return refuse(err, TAG_IN_USE, NULL,
                          "The checks of the virtual server %s drain the node %s while they fail. "
                          "Repair the node, or take %s out of drain-by-checks-of.",
                          compute->checks.names[i], node->name, compute->checks.names[i]);
    return DONE;
}

/* Return whether a commit or an operator wants a node drained. `text` gets the reason, or "". */
static bool find_order(const struct compute *compute, const struct compute_node *node,
                       char text[REASON_SIZE])
{
    char reason[STEERING_REASON_SIZE];
    *text = '\0';
    if (host_names_has(&compute->leaving, node->name))
        snprintf(text, REASON_SIZE, REASON_LEAVING);
    else if (is_in_maintenance(compute, node))
        snprintf(text, REASON_SIZE, REASON_MAINTENANCE);
    else if (steering_host_drains(compute->backend->agent, node->address, reason))
        snprintf(text, REASON_SIZE, REASON_HOST "%.150s", *reason ? reason : "it drains");
    return *text;
}

/* Finding the drained nodes that have no job. Slurm calls a node idle while its jobs are suspended.
 */

static void on_jobs(void *arg, const struct program_result *result)
{
    struct compute *compute = arg;
    CLEANUP(host_names_free) struct host_names occupied = {0};
    compute->job_query = NULL;
    if (!command_succeeded(result) ||
        host_list_expand(result->output.text, NULL, &occupied, NULL) != DONE)
        return;
    host_names_sort(&occupied);
    uv_mutex_lock(&compute->lock);
    for (size_t i = 0; i < compute->queried.count; i++)
        if (!host_names_has(&occupied, compute->queried.names[i]))
            host_names_add(&compute->emptied, compute->queried.names[i]);
    host_names_sort(&compute->emptied);
    uv_mutex_unlock(&compute->lock);
    steering_work_ended(compute->backend->agent);
}

/* A drained node gets no new job, so squeue is asked only until it lists none. */
static void find_emptied(struct compute *compute, const struct compute_state *state)
{
    char reason[REASON_SIZE];
    struct host_names emptied = {0};
    CLEANUP(text_free) struct text list = {0};
    host_names_free(&compute->queried);
    for (size_t i = 0; i < state->node_count; i++) {
        const struct compute_node *node = &state->nodes[i];
        if (!(node->flags & COMPUTE_DRAIN) || node->cpus_allocated ||
            !find_order(compute, node, reason))
            continue;
        if (host_names_has(&compute->emptied, node->name)) {
            host_names_add(&emptied, node->name);
            continue;
        }
        host_names_add(&compute->queried, node->name);
        text_printf(&list, "%s%s", list.length ? "," : "--nodelist=", node->name);
    }
    host_names_sort(&emptied);
    uv_mutex_lock(&compute->lock);
    host_names_free(&compute->emptied);
    compute->emptied = emptied;
    uv_mutex_unlock(&compute->lock);
    if (list.length)
        compute_ask(compute,
                    (char *[]){"squeue", "--noheader", "--all", "--format=%N", list.data, NULL},
                    on_jobs, &compute->job_query);
}

void compute_follow_checks(struct compute *compute)
{
    const struct compute_state *state = compute->view.state;
    char reason[REASON_SIZE];
    if (state && !compute->job_query)
        find_emptied(compute, state);
    if (!state || compute->automatic || compute->reading.looked <= compute->decided)
        return;
    for (size_t i = 0; i < state->node_count; i++) {
        const struct compute_node *node = &state->nodes[i];
        const bool ends = may_end_drain(node) && is_over(compute, node);
        /* An order takes an ending drain over, so that no job starts between the two. */
        if ((ends || !(node->flags & COMPUTE_DRAIN)) && (find_order(compute, node, reason) || ends))
            order(compute, node, reason);
    }
    for (size_t i = 0; i < compute->checks.count; i++)
        look_at_servers(compute, compute->checks.names[i], NULL);
}

/*
 * The callbacks through which an operator's drain of a whole host reaches the pool (struct
 * steering_workplace).
 */

static bool has(void *arg, const char *address)
{
    const struct compute *compute = arg;
    return compute_node_at(compute->last, address);
}

/* Without a controller, a node stays as busy as it was. */
static bool is_busy(void *arg, const char *address)
{
    struct compute *compute = arg;
    uv_mutex_lock(&compute->lock);
    const struct compute_node *node = compute_node_at(compute->last, address);
    const bool busy =
        node && (!(node->flags & COMPUTE_DRAIN) || strstr(node->state, "+completing") ||
                 !host_names_has(&compute->emptied, node->name));
    uv_mutex_unlock(&compute->lock);
    return busy;
}

static void on_hosts(void *arg)
{
    compute_follow_checks(arg);
}

void compute_workplace_open(struct compute *compute)
{
    compute->workplace = (struct steering_workplace){has, is_busy, on_hosts, compute, NULL};
    steering_add_workplace(compute->backend->agent, &compute->workplace);
}
