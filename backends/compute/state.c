/*
 * The operational state of the compute pool, for readers on any thread.
 */
#include <stdio.h>
#include <string.h>

#include "agent/core/state.h"
#include "backends/compute/compute.h"
#include "base/clock.h"

/* Write a time leaf. scontrol runs with TZ=UTC, so its times only need a "Z" appended. */
static void put_time(struct lyd_node *node, const char *leaf, const char *value)
{
    char text[40];
    if (!value)
        return;
    snprintf(text, sizeof(text), "%.30sZ", value);
    state_add(node, leaf, text);
}

/* Split a text like "idle+drain+not-responding" into the leaves "state" and "flag". */
static void put_state(struct lyd_node *node, const char *state)
{
    char word[64];
    for (bool first = true; state && *state; first = false) {
        size_t length = strcspn(state, "+");
        snprintf(word, sizeof(word), "%.*s", (int)length, state);
        state_add(node, first ? "state" : "flag", word);
        state += length + (state[length] == '+');
    }
}

static void add_node(const struct compute_node *node, struct lyd_node *parent)
{
    struct lyd_node *row = state_add_row(parent, "node", node->name, NULL);
    state_add_number(row, "number", node->number);
    state_add(row, "address", node->address);
    put_state(row, node->state);
    state_add_flag(row, "serves", compute_node_serves(node));
    state_add(row, "reason", node->reason);
    state_add(row, "reason-user", node->reason_user);
    put_time(row, "reason-time", node->reason_time);
    state_add_number(row, "cpus", node->cpus);
    state_add_number(row, "cpus-allocated", node->cpus_allocated);
    state_add(row, "load", node->load);
    state_add(row, "memory", node->memory);
    state_add(row, "memory-allocated", node->memory_allocated);
    state_add(row, "memory-free", node->memory_free);
    put_time(row, "boot-time", node->boot_time);
    state_add(row, "partitions", node->partitions);
}

static void add_partition(const struct compute_partition *partition, struct lyd_node *parent)
{
    struct lyd_node *row = state_add_row(parent, "partition", partition->name, NULL);
    state_add_number(row, "number", partition->number);
    state_add(row, "state", partition->state);
    state_add_number(row, "total-nodes", partition->nodes);
    state_add_number(row, "cpus", partition->cpus);
    state_add_number(row, "cpus-allocated", partition->cpus_allocated);
    state_add_number(row, "cpus-idle", partition->cpus_idle);
    state_add_number(row, "cpus-other",
                     partition->cpus - partition->cpus_allocated - partition->cpus_idle);
}

static void add_controller(const struct compute_controller *controller, struct lyd_node *parent)
{
    struct lyd_node *row = state_add_row(parent, "controller", controller->name, NULL);
    state_add(row, "role", controller->role);
    state_add_flag(row, "answers", controller->answers);
}

static void add_figures(const struct compute_figures *figures, struct lyd_node *parent)
{
    if (!figures->known)
        return;
    struct lyd_node *row = state_add_container(parent, "scheduler");
    state_add_number(row, "last-cycle", figures->last_cycle);
    state_add_number(row, "longest-cycle", figures->longest_cycle);
    state_add_number(row, "jobs-pending", figures->pending);
    state_add_number(row, "jobs-running", figures->running);
    state_add_number(row, "jobs-completed", figures->completed);
    state_add_number(row, "jobs-failed", figures->failed);
}

static void add_state(const struct compute_state *state, struct lyd_node *status)
{
    state_add_time(status, "last-read", state->read);
    state_add_number(status, "reading-time", state->duration);
    for (size_t i = 0; i < state->partition_count; i++)
        add_partition(&state->partitions[i], status);
    for (size_t i = 0; i < state->node_count; i++)
        add_node(&state->nodes[i], status);
}

static void add_view(const struct compute_view *view, struct lyd_node *top)
{
    struct lyd_node *status = state_add_container(top, "status");
    state_add_flag(status, "known", view->state);
    if (!view->state && *view->reason)
        state_add(status, "reason", view->reason);
    for (size_t i = 0; i < view->controller_count; i++)
        add_controller(&view->controllers[i], status);
    if (view->state) {
        add_figures(&view->figures, status);
        add_state(view->state, status);
    }
}

enum outcome compute_operational(struct backend *backend, const struct state_request *request,
                                 struct error *err)
{
    struct compute *compute = backend->data;
    for (size_t i = 0; i < request->count; i++) {
        if (strcmp(request->entries[i]->unit->path, COMPUTE_TOP) != 0 ||
            !leaf_value(request->entries[i]->node, "cluster-name"))
            continue;
        struct compute_view view;
        atomic_store(&compute->wanted, true);
        compute_view_take(compute, &view);
        add_view(&view, request->nodes[i]);
        compute_view_end(&view);
    }
    return DONE;
}
