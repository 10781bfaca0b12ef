/*
 * Alarms of the pool.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "agent/core/agent.h"
#include "agent/event/alarms.h"
#include "backends/compute/compute.h"

#define TYPE(name) "noria-compute:compute-" name
#define RESOURCE_SIZE 512

/* A controller that is started anew, and a node that has just come back, are silent for a moment.
 * In nanoseconds. */
#define PASSING (UINT64_C(5) * 1000000000)

/* More nodes than this have one alarm together: a power cut is no reason for thousands. */
#define ALARMS_MAX 100

/* Slurm 24.11 keeps the reason of a reboot by order, and the next reboot, without an order, does
 * not replace it. No other node that answers is down with this reason. */
static bool has_old_reason(const struct compute_node *node)
{
    static const char ending[] = "reboot issued";
    const size_t length = strlen(node->reason), tail = sizeof(ending) - 1;
    return length >= tail && !strcmp(node->reason + length - tail, ending) && !node->silent_since &&
           !(node->flags & (COMPUTE_OFF | COMPUTE_REBOOT));
}

static bool is_rebooted(const struct compute_node *node)
{
    return node->base == COMPUTE_DOWN && node->reason &&
           (!strcmp(node->reason, "Node unexpectedly rebooted") || has_old_reason(node));
}

static bool is_down(const struct compute_node *node)
{
    return (node->base == COMPUTE_DOWN || node->flags & COMPUTE_UNFIT) &&
           !(node->flags & (COMPUTE_OFF | COMPUTE_REBOOT)) && !is_rebooted(node);
}

static bool is_silent(const struct compute_node *node)
{
    return node->silent_since && node->base != COMPUTE_DOWN &&
           !(node->flags & (COMPUTE_OFF | COMPUTE_REBOOT));
}

#define SILENT 1

static const struct kind {
    const char *type;
    bool (*is)(const struct compute_node *node);
    const char *text; /* to follow the node's name */
    bool passes;      /* a node that is silent for a moment has no alarm */
} kinds[COMPUTE_ALARMS] = {
    {TYPE("node-down"), is_down, "is down and runs no jobs", false},
    [SILENT] = {TYPE("node-silent"), is_silent, "does not answer the controller", true},
    {TYPE("node-rebooted"), is_rebooted, "was rebooted, and nobody had ordered it", false},
};

static const char *const pool_types[] = {TYPE("controller-missing"), TYPE("controller-failed-over"),
                                         TYPE("munge-key")};

static void resource_of(const char *node, char resource[RESOURCE_SIZE])
{
    snprintf(resource, RESOURCE_SIZE, COMPUTE_TOP "/status/node[name='%s']", node);
}

static void raise_node(const struct compute *compute, const struct kind *kind,
                       const struct compute_node *node)
{
    char resource[RESOURCE_SIZE];
    resource_of(node->name, resource);
    const struct alarm_id id = {.resource = resource, .type = kind->type};
    alarm_raise(compute->backend->agent, &id, ALARM_MAJOR, "Node %s %s%s%s.", node->name,
                kind->text, node->reason ? ": " : "", node->reason ? node->reason : "");
}

static void clear_node(const struct compute *compute, const struct kind *kind, const char *name)
{
    char resource[RESOURCE_SIZE];
    resource_of(name, resource);
    const struct alarm_id id = {.resource = resource, .type = kind->type};
    alarm_clear(compute->backend->agent, &id, NULL);
}

/* Whether a node has an alarm: also one of an agent before this one. */
static bool has_alarm(const struct compute *compute, const struct compute_alarm *alarm,
                      const struct kind *kind, const char *node)
{
    char resource[RESOURCE_SIZE];
    const struct alarm_id id = {.resource = resource, .type = kind->type};
    resource_of(node, resource);
    return host_names_has(&alarm->raised, node) ||
           (!compute->settled && alarm_is_active(compute->backend->agent, &id));
}

/* An alarm lasts while a controller that has just begun has not heard of the node. */
static bool has_fault(const struct compute *compute, const struct compute_alarm *alarm,
                      const struct kind *kind, const struct compute_node *node)
{
    bool unknown = node->state && !strcmp(node->state, "unknown");
    bool passes = kind->passes && uv_hrtime() - node->silent_since <= PASSING;
    if (kind->is(node) && !passes)
        return true;
    return (unknown || kind->is(node)) && has_alarm(compute, alarm, kind, node->name);
}

/* The alarm for faults without an alarm of their own. */
static void set_many(const struct compute *compute, struct compute_alarm *alarm,
                     const struct kind *kind, size_t count)
{
    const struct alarm_id id = {.resource = COMPUTE_TOP, .type = kind->type};
    if (count > ALARMS_MAX)
        alarm_raise(compute->backend->agent, &id, ALARM_CRITICAL,
                    "%zu nodes have this fault; the first %d of them have alarms of their own.",
                    count, ALARMS_MAX);
    else if (alarm->many || !compute->settled)
        alarm_clear(compute->backend->agent, &id, NULL);
    alarm->many = count > ALARMS_MAX;
}

static void check_kind(const struct compute *compute, struct compute_alarm *alarm,
                       const struct kind *kind, const struct compute_state *state)
{
    struct host_names now = {0};
    size_t count = 0;
    for (size_t i = 0; i < state->node_count; i++) {
        const struct compute_node *node = &state->nodes[i];
        if (!has_fault(compute, alarm, kind, node) || ++count > ALARMS_MAX)
            continue;
        if (!host_names_has(&alarm->raised, node->name))
            raise_node(compute, kind, node);
        host_names_add(&now, node->name);
    }
    host_names_sort(&now);
    for (size_t i = 0; i < alarm->raised.count; i++)
        if (!host_names_has(&now, alarm->raised.names[i]))
            clear_node(compute, kind, alarm->raised.names[i]);
    host_names_free(&alarm->raised);
    alarm->raised = now;
    set_many(compute, alarm, kind, count);
}

void compute_check_nodes(struct compute *compute, const struct compute_state *state)
{
    for (size_t i = 0; i < COMPUTE_ALARMS; i++)
        check_kind(compute, &compute->alarms[i], &kinds[i], state);
    for (size_t i = 0; i < COMPUTE_ALARMS && !compute->settled; i++)
        alarm_clear_left(compute->backend->agent, kinds[i].type);
    compute->settled = true;
}

void compute_check_silence(struct compute *compute, const struct compute_state *state)
{
    if (state->silent_count)
        check_kind(compute, &compute->alarms[SILENT], &kinds[SILENT], state);
}

static void check_controllers(struct compute *compute)
{
    struct agent *agent = compute->backend->agent;
    const struct compute_view *view = &compute->view;
    const struct alarm_id missing = {.resource = COMPUTE_TOP, .type = pool_types[0]};
    const struct alarm_id over = {.resource = COMPUTE_TOP, .type = pool_types[1]};
    if (view->state)
        compute->lost = 0;
    else if (!compute->lost)
        compute->lost = uv_hrtime();
    if (view->state)
        alarm_clear(agent, &missing, "A controller answers.");
    else if (*view->reason && uv_hrtime() - compute->lost >= PASSING)
        alarm_raise(agent, &missing, ALARM_CRITICAL, "No controller of the pool answers: %s.",
                    view->reason);
    const struct compute_controller *other = NULL;
    for (size_t i = 1; i < view->controller_count && !other; i++)
        other = view->controllers[i].answers ? &view->controllers[i] : NULL;
    if (view->state && view->controller_count && !view->controllers[0].answers && other)
        alarm_raise(agent, &over, ALARM_MAJOR, "%s does not answer, and %s has taken over.",
                    view->controllers[0].name, other->name);
    else if (view->controller_count && view->controllers[0].answers)
        alarm_clear(agent, &over, "The first controller answers.");
}

static void check_key(const struct compute *compute)
{
    struct agent *agent = compute->backend->agent;
    const struct alarm_id id = {.resource = COMPUTE_TOP "/munge-key", .type = pool_types[2]};
    struct stat key;
    if (stat(compute->munge_key, &key))
        alarm_raise(agent, &id, ALARM_CRITICAL, "The key %s is missing: %s.", compute->munge_key,
                    strerror(errno));
    else if (key.st_mode & (S_IRWXG | S_IRWXO))
        alarm_raise(
            agent, &id, ALARM_CRITICAL,
            "Others than its owner may use the key %s, as its mode is %04o: set it to 0400.",
            compute->munge_key, (unsigned)(key.st_mode & 07777));
    else
        alarm_clear(agent, &id, "The key is there, for its owner alone.");
}

void compute_check_pool(struct compute *compute)
{
    if (!compute->file)
        return;
    check_controllers(compute);
    check_key(compute);
}

void compute_alarms_end(struct compute *compute)
{
    for (size_t i = 0; i < COMPUTE_ALARMS; i++) {
        host_names_free(&compute->alarms[i].raised);
        compute->alarms[i].many = false;
    }
    alarm_clear_resource(compute->backend->agent, COMPUTE_TOP);
    compute->lost = 0;
}
