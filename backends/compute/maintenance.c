/*
 * Follows the pool from a member of a device group that is a compute node.
 *
 * Only controllers have the pool in their effective configuration. So the member asks slurmctld
 * itself, with the slurm.conf of its slurmd. In a maintenance, it reports what keeps its node from
 * being drained. The controller's agent orders that drain (health.c). At other times, the member
 * only pings the controllers.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/core/agent.h"
#include "agent/core/sharing.h"
#include "agent/datastore/lookup.h"
#include "agent/event/conditions.h"
#include "agent/group/fixed_addresses.h"
#include "agent/program/command.h"
#include "agent/replica/peers.h"
#include "backends/compute/adopt.h"
#include "backends/compute/judge.h"
#include "base/path_probe.h"
#include "distribution.h"

#define DRAIN_AGAIN_MS 1000
#define PING_AGAIN_MS 3000
#define LIMIT_MS 25000
#define OUTPUT_MAX ((size_t)1 << 20)
#define ERRORS_MAX 4096

/* Where slurmd keeps the file that it has fetched from the controller. */
#define FETCHED_FILE "/run/slurm/conf/slurm.conf"

/* Finding this machine's nodes. */

/* Return the group's pool, also on a member that is no controller. Return NULL without one. */
static const struct lyd_node *find_pool(const struct agent *agent)
{
    const struct lyd_node *top =
        agent->configured ? compute_top(agent->schema, agent->configured) : NULL;
    return leaf_value(top, "cluster-name") ? top : NULL;
}

/* Return this machine's slurm.conf, or NULL. A fetched file vanishes when slurmd stops. */
static const char *find_file(const struct compute *compute)
{
    const char *const files[] = {
        FETCHED_FILE, leaf_value(find_pool(compute->backend->agent), "configuration-file"),
        CONF_STANDARD_FILE};
    for (size_t i = 0; !compute->file && i < COUNT(files); i++)
        if (files[i] && path_answers(files[i]) && !access(files[i], F_OK))
            return files[i];
    return compute->file;
}

/* The state of a search for this machine's nodes. */
struct search {
    char host[UV_MAXHOSTNAMESIZE];
    json_t *addresses;
    struct text own; /* The nodes that were found, as a host list. */
};

/* Add those of some nodes that have this machine's name or address. The texts are host lists. */
static void add_own_nodes(struct search *search, const char *name, const char *host,
                          const char *address)
{
    CLEANUP(host_names_free) struct host_names names = {0};
    CLEANUP(host_names_free) struct host_names hosts = {0};
    CLEANUP(host_names_free) struct host_names addresses = {0};
    host_list_expand(name, NULL, &names, NULL);
    host_list_expand(host, NULL, &hosts, NULL);
    host_list_expand(address ? address : host, NULL, &addresses, NULL);
    for (size_t i = 0; i < names.count && i < hosts.count && i < addresses.count; i++)
        if (sharing_same_node(hosts.names[i], search->host) ||
            json_object_get(search->addresses, addresses.names[i]))
            text_printf(&search->own, "%s%s", search->own.length ? "," : "", names.names[i]);
}

static void search_file(struct search *search, const char *file)
{
    AUTO_FREE char *text = NULL;
    CLEANUP(conf_pool_free) struct conf_pool pool = {0};
    if (conf_text_read(file, &text, NULL) == DONE && text)
        conf_pool_load(file, text, &pool, NULL);
    for (size_t i = 0; i < pool.node_lines.count; i++) {
        const struct conf_entry *line = &pool.node_lines.entries[i];
        add_own_nodes(search, line->head->value,
                      conf_value(line, "NodeHostname", line->head->value),
                      conf_value(line, "NodeAddr", NULL));
    }
}

static void search_configuration(struct search *search, const struct agent *agent)
{
    EACH_ENTRY(agent->schema, agent->configured, COMPUTE_TOP "/node", entry) {
        const char *name = leaf_value(entry->node, "name");
        add_own_nodes(search, name, name, leaf_value(entry->node, "address"));
    }
}

/*
 * Return this machine's nodes as a host list, which the caller frees. Return NULL if the machine is
 * no compute node. A slurm.conf alone does not make it one, since a retired pool leaves that file.
 */
static char *find_own_nodes(const struct compute *compute)
{
    const struct agent *agent = compute->backend->agent;
    const char *file = find_file(compute);
    if (!file && !find_pool(agent))
        return NULL;
    json_auto_t *addresses = agent->running ? group_fixed_addresses(agent->running) : NULL;
    struct search search = {.addresses = addresses};
    gethostname(search.host, sizeof(search.host) - 1);
    if (file)
        search_file(&search, file);
    else
        search_configuration(&search, agent);
    AUTO_FREE char *own = search.own.data;
    if (!(own && find_pool(agent)) && !(file && compute_has_slurmd(file)))
        return NULL;
    /* The file lacks a dynamic node, whose name is that of its host. */
    return own ? TAKE(own) : xformat("%.*s", (int)strcspn(search.host, "."), search.host);
}

/* Asking slurmctld. */

static void on_due(uv_timer_t *timer);

/* Return the address of the group's first controller, or "". */
static const char *find_controller(const struct agent *agent)
{
    const struct lyd_node *first = child_node(find_pool(agent), "controller");
    return leaf_value_or(first, "address", leaf_value_or(first, "name", ""));
}

void compute_ask(struct compute *compute, char *const *arguments,
                 void (*done)(void *arg, const struct program_result *result),
                 struct program **program)
{
    const char *file = find_file(compute);
    const struct program_variable variables[] = {
        {file ? "SLURM_CONF" : "SLURM_CONF_SERVER",
         file ? file : find_controller(compute->backend->agent)},
        {0}};
    const struct program_options options = {.arguments = arguments,
                                            .variables = variables,
                                            .output_max = OUTPUT_MAX,
                                            .errors_max = ERRORS_MAX,
                                            .limit_ms = LIMIT_MS,
                                            .done = done,
                                            .arg = compute};
    command_start(compute->backend->loop, options, program);
}

/* Finish a round of questions, and plan the next one. */
static void rest(struct compute *compute, enum compute_contact contact)
{
    struct agent *agent = compute->backend->agent;
    struct compute_own *own = &compute->own;
    own->program = NULL;
    if (contact >= COMPUTE_UNANSWERED || own->contact >= COMPUTE_UNANSWERED) {
        struct judgement judgement = {.table = &compute_conditions};
        compute_judge_member(contact == COMPUTE_UNANSWERED && !own->in_maintenance,
                             contact == COMPUTE_NO_TOOL, &judgement);
        conditions_publish(agent, COMPUTE_TOP, &judgement);
    }
    own->contact = contact;
    if (own->in_maintenance || replica_in_group(agent))
        uv_timer_start(&own->due, on_due, own->in_maintenance ? DRAIN_AGAIN_MS : PING_AGAIN_MS, 0);
}

static void on_pinged(void *arg, const struct program_result *result)
{
    if (result->fault)
        rest(arg, result->fault == PROGRAM_NO_FILE ? COMPUTE_NO_TOOL : COMPUTE_UNASKED);
    else
        rest(arg, strstr(result->output.text, " is UP") ? COMPUTE_ANSWERED : COMPUTE_UNANSWERED);
}

/*
 * Tell the maintenance what it waits for. Both texts may be NULL.
 * @param doubt Why jobs may run, although none is known.
 */
static void report(const struct compute *compute, const char *jobs, const char *doubt)
{
    readiness_set_remaining(compute->backend->agent, READINESS_JOBS, jobs);
    readiness_set_remaining(compute->backend->agent, READINESS_DOUBT, doubt);
}

static void rest_unanswered(struct compute *compute, const struct program_result *result)
{
    report(compute, NULL,
           result->fault == PROGRAM_NO_FILE
               ? "an unknown number of jobs of Slurm: install " NORIA_PACKAGE_SCONTROL
               : "an unknown number of jobs of Slurm, whose controller does not answer");
    rest(compute, result->fault == PROGRAM_NO_FILE ? COMPUTE_NO_TOOL : COMPUTE_UNANSWERED);
}

static void on_jobs(void *arg, const struct program_result *result)
{
    struct compute *compute = arg;
    const char *ids = result->output.text;
    char text[96];
    size_t count = 0;
    if (!command_succeeded(result)) {
        rest_unanswered(compute, result);
        return;
    }
    for (const char *at = ids; (at = strchr(at, '\n')); at++)
        count++;
    if (count == 1)
        snprintf(text, sizeof(text), "job %.*s of Slurm", (int)strcspn(ids, "\n"), ids);
    else
        snprintf(text, sizeof(text), "%zu jobs of Slurm", count);
    report(compute, count ? text : NULL,
           compute->own.takes_jobs ? "a node of Slurm that is not drained yet" : NULL);
    rest(compute, COMPUTE_ANSWERED);
}

/*
 * The jobs are listed after the nodes, so none can begin unseen. The nodes' state cannot replace
 * that list: Slurm calls a node idle while its jobs are suspended.
 */
static void on_nodes(void *arg, const struct program_result *result)
{
    struct compute *compute = arg;
    struct compute_state *state = compute_state_parse(xstrdup(result->output.text), NULL, NULL);
    CLEANUP(text_free) struct text names = {0};
    bool takes_jobs = false;
    for (size_t i = 0; i < state->node_count; i++) {
        text_printf(&names, "%s%s", i ? "," : "--nodelist=", state->nodes[i].name);
        takes_jobs |= !(state->nodes[i].flags & COMPUTE_DRAIN);
    }
    compute_state_unref(state);
    /* Nobody drains the node of a pool that is not the group's. */
    compute->own.takes_jobs = takes_jobs && find_pool(compute->backend->agent);
    if (names.length) {
        compute_ask(compute,
                    (char *[]){"squeue", "--noheader", "--all", "--format=%A", names.data, NULL},
                    on_jobs, &compute->own.program);
    } else if (strstr(result->output.text, " not found")) {
        report(compute, NULL, NULL);
        rest(compute, COMPUTE_ANSWERED);
    } else {
        rest_unanswered(compute, result);
    }
}

/* @param is_first A maintenance has just begun or ended, so the last report is void. */
static void look(struct compute *compute, bool is_first)
{
    const bool drains = compute->own.in_maintenance;
    const bool pings = !compute->file && find_pool(compute->backend->agent) && find_file(compute);
    AUTO_FREE char *nodes = drains || pings ? find_own_nodes(compute) : NULL;
    if (!nodes || !drains)
        report(compute, NULL, NULL);
    else if (is_first)
        report(compute, NULL, "an unknown number of jobs of Slurm");
    if (!nodes)
        rest(compute, COMPUTE_UNASKED);
    else if (drains)
        compute_ask(compute, (char *[]){"scontrol", "--all", "show", "node", nodes, NULL}, on_nodes,
                    &compute->own.program);
    else
        compute_ask(compute, (char *[]){"scontrol", "ping", NULL}, on_pinged,
                    &compute->own.program);
}

static void on_due(uv_timer_t *timer)
{
    look(timer->data, false);
}

void compute_follow_duty(struct compute *compute)
{
    struct compute_own *own = &compute->own;
    const bool in_maintenance = readiness_in_maintenance(compute->backend->agent);
    if (in_maintenance == own->in_maintenance &&
        (own->program || uv_is_active((uv_handle_t *)&own->due)))
        return;
    program_cancel(own->program);
    uv_timer_stop(&own->due);
    own->in_maintenance = in_maintenance;
    look(compute, true);
}
