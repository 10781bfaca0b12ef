/*
 * The operational state of the compute pool, for readers on any thread.
 */
#include <stdio.h>
#include <string.h>

#include "agent/core/state_writer.h"
#include "backends/compute/compute.h"
#include "base/clock.h"

/* Write a time leaf. scontrol runs with TZ=UTC, so its times only need a "Z" appended. */
static void put_time(struct state_writer *writer, struct lyd_node *node, const char *leaf,
                     const char *value)
{
    char text[40];
    if (!value)
        return;
    snprintf(text, sizeof(text), "%.30sZ", value);
    state_write(writer, node, leaf, text);
}

/* Split a text like "idle+drain+not-responding" into the leaves "state" and "flag". */
static void put_state(struct state_writer *writer, struct lyd_node *node, const char *state)
{
    char word[64];
    for (bool first = true; state && *state; first = false) {
        size_t length = strcspn(state, "+");
        snprintf(word, sizeof(word), "%.*s", (int)length, state);
        state_write(writer, node, first ? "state" : "flag", word);
        state += length + (state[length] == '+');
    }
}

static void add_node(struct state_writer *writer, const struct compute_node *node,
                     struct lyd_node *parent)
{
    struct lyd_node *row = state_write_row(writer, parent, "node", node->name, NULL);
    state_write_number(writer, row, "number", node->number);
    state_write(writer, row, "address", node->address);
    put_state(writer, row, node->state);
    state_write_flag(writer, row, "serves", compute_node_serves(node));
    state_write(writer, row, "reason", node->reason);
    state_write(writer, row, "reason-user", node->reason_user);
    put_time(writer, row, "reason-time", node->reason_time);
    state_write_number(writer, row, "cpus", node->cpus);
    state_write_number(writer, row, "cpus-allocated", node->cpus_allocated);
    state_write(writer, row, "load", node->load);
    state_write(writer, row, "memory", node->memory);
    state_write(writer, row, "memory-allocated", node->memory_allocated);
    state_write(writer, row, "memory-free", node->memory_free);
    put_time(writer, row, "boot-time", node->boot_time);
    state_write(writer, row, "partitions", node->partitions);
}

static void add_partition(struct state_writer *writer, const struct compute_partition *partition,
                          struct lyd_node *parent)
{
    struct lyd_node *row = state_write_row(writer, parent, "partition", partition->name, NULL);
    state_write_number(writer, row, "number", partition->number);
    state_write(writer, row, "state", partition->state);
    state_write_number(writer, row, "total-nodes", partition->nodes);
    state_write_number(writer, row, "cpus", partition->cpus);
    state_write_number(writer, row, "cpus-allocated", partition->cpus_allocated);
    state_write_number(writer, row, "cpus-idle", partition->cpus_idle);
    state_write_number(writer, row, "cpus-other",
                       partition->cpus - partition->cpus_allocated - partition->cpus_idle);
}

static void add_controller(struct state_writer *writer, const struct compute_controller *controller,
                           struct lyd_node *parent)
{
    struct lyd_node *row = state_write_row(writer, parent, "controller", controller->name, NULL);
    state_write(writer, row, "role", controller->role);
    state_write_flag(writer, row, "answers", controller->answers);
}

static void add_figures(struct state_writer *writer, const struct compute_figures *figures,
                        struct lyd_node *parent)
{
    if (!figures->known)
        return;
    struct lyd_node *row = state_write_container(writer, parent, "scheduler");
    state_write_number(writer, row, "last-cycle", figures->last_cycle);
    state_write_number(writer, row, "longest-cycle", figures->longest_cycle);
    state_write_number(writer, row, "jobs-pending", figures->pending);
    state_write_number(writer, row, "jobs-running", figures->running);
    state_write_number(writer, row, "jobs-completed", figures->completed);
    state_write_number(writer, row, "jobs-failed", figures->failed);
}

static void add_state(struct state_writer *writer, const struct compute_state *state,
                      struct lyd_node *status)
{
    state_write_time(writer, status, "last-read", state->read);
    state_write_number(writer, status, "reading-time", state->duration);
    for (size_t i = 0; i < state->partition_count; i++)
        add_partition(writer, &state->partitions[i], status);
    for (size_t i = 0; i < state->node_count; i++)
        add_node(writer, &state->nodes[i], status);
}

static enum outcome add_view(const struct compute_view *view, struct lyd_node *top,
                             struct error *err)
{
    struct state_writer writer = {.err = err};
    struct lyd_node *status = state_write_container(&writer, top, "status");
    state_write_flag(&writer, status, "known", view->state);
    if (!view->state && *view->reason)
        state_write(&writer, status, "reason", view->reason);
    for (size_t i = 0; i < view->controller_count; i++)
        add_controller(&writer, &view->controllers[i], status);
    if (view->state) {
        add_figures(&writer, &view->figures, status);
        add_state(&writer, view->state, status);
    }
    return writer.outcome;
}

enum outcome compute_operational(struct backend *backend, const struct state_request *request,
                                 struct error *err)
{
    struct compute *compute = backend->data;
    enum outcome outcome = DONE;
    for (size_t i = 0; i < request->count && outcome == DONE; i++) {
        if (strcmp(request->entries[i]->unit->path, COMPUTE_TOP) != 0 ||
            !leaf_value(request->entries[i]->node, "cluster-name"))
            continue;
        struct compute_view view;
        atomic_store(&compute->wanted, true);
        compute_view_take(compute, &view);
        outcome = add_view(&view, request->nodes[i], err);
        compute_view_end(&view);
    }
    return outcome;
}
