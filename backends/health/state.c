#include "backends/health/state.h"

#include <stdlib.h>
#include <string.h>

#include "agent/core/state_writer.h"
#include "backends/health/service.h"

/* The container health of a node, which configuration may have left out. */
static struct lyd_node *health_of(struct state_writer *writer, struct lyd_node *node)
{
    struct lyd_node *child;
    LY_LIST_FOR(lyd_child(node), child)
    {
        if (child->schema && !strcmp(child->schema->name, "health"))
            return child;
    }
    const struct lys_module *module = ly_ctx_get_module_implemented(LYD_CTX(node), "noria-health");
    if (writer->outcome == DONE && lyd_new_inner(node, module, "health", 0, &child))
        writer->outcome = fail_memory(writer->err);
    return writer->outcome == DONE ? child : NULL;
}

static void add_latency(struct state_writer *writer, struct lyd_node *node,
                        const struct latency *latency)
{
    if (!latency)
        return;
    state_write_number(writer, node, "latency", latency->last);
    state_write_number(writer, node, "average-latency", latency->average);
    state_write_number(writer, node, "minimum-latency", latency->least);
    state_write_number(writer, node, "maximum-latency", latency->most);
    state_write_number(writer, node, "median-latency", latency_percentile(latency, 50));
    state_write_number(writer, node, "p99-latency", latency_percentile(latency, 99));
}

static void add_check(struct state_writer *writer, struct lyd_node *status,
                      const struct health_check *check)
{
    const struct probe_status *probe = probe_status(check->subscriber.probe);
    struct lyd_node *node = state_write_row(writer, status, "check", check->name, NULL);
    if (check->number)
        state_write_number(writer, node, "number", check->number);
    state_write(writer, node, "state", health_state_name(check->verdict.state));
    if (check->by_way)
        state_write(writer, node, "via", "virtual-address");
    state_write_time(writer, node, "last-run", probe->last_run);
    add_latency(writer, node, probe->latency);
    state_write(writer, node, "last-error", probe->error);
    state_write_time(writer, node, "since", check->since);
    state_write_time(writer, node, "discontinuity-time", probe->counting_since);
    state_write_number(writer, node, "runs", probe->runs);
    state_write_number(writer, node, "failures", probe->failures);
}

static void add_change(struct state_writer *writer, struct lyd_node *status,
                       const struct health_change *change)
{
    struct lyd_node *node = state_write_row(writer, status, "change", NULL, NULL);
    state_write_time(writer, node, "time", change->time);
    state_write(writer, node, "state", health_state_name(change->health));
    state_write(writer, node, "cause", health_cause_name(change->cause));
    state_write(writer, node, "check", change->check);
    state_write(writer, node, "error", change->error);
    if (change->latency)
        state_write_number(writer, node, "latency", change->latency);
}

static struct lyd_node *status_of(struct state_writer *writer, struct lyd_node *node)
{
    return state_write_container(writer, health_of(writer, node), "status");
}

static void add_server(struct state_writer *writer, struct lyd_node *real,
                       const struct health_server *server)
{
    struct lyd_node *status = status_of(writer, real);
    state_write(writer, status, "state", health_state_name(server->health));
    state_write_time(writer, status, "since", server->since);
    if (server->flap)
        state_write_flag(writer, status, "flapping", server->flap->flapping);
    for (size_t i = 0; i < server->check_count; i++)
        add_check(writer, status, &server->checks[i]);
    for (size_t i = 0; server->history && server->history[i].time; i++)
        add_change(writer, status, &server->history[i]);
}

static void add_service(struct state_writer *writer, struct lyd_node *virtual,
                        const struct health_service *service)
{
    struct lyd_node *child, *status = status_of(writer, virtual);
    state_write(writer, status, "quorum-state", service->lost ? "lost" : "met");
    state_write_time(writer, status, "since", service->lost_since);
    if (service->ha_suspend)
        state_write_flag(writer, status, "suspended", service->suspended);
    state_write_number(writer, status, "servers-up", service->server_count - service->down);
    state_write_number(writer, status, "servers-down", service->down);
    size_t unchecked = 0;
    for (size_t i = 0; i < service->server_count; i++)
        unchecked += service->servers[i].health == STEERING_UNCHECKED;
    state_write_number(writer, status, "servers-unchecked", unchecked);
    state_write_number(writer, status, "weight-up", service->weight_up);
    LY_LIST_FOR(lyd_child(virtual), child)
    {
        if (writer->outcome != DONE || !child->schema ||
            strcmp(child->schema->name, "real-server") != 0)
            continue;
        const struct health_server *server = service_find_server(
            service, leaf_value(child, "address"), (uint16_t)atoi(leaf_value(child, "port")));
        if (server)
            add_server(writer, child, server);
    }
}

/* The end of the class in which the run of a share of 99 in 100 is. */
static uint64_t lateness_p99(const struct health_figures *figures)
{
    uint64_t total = 0, sum = 0;
    for (size_t i = 0; i < HEALTH_LATENESS_CLASSES; i++)
        total += figures->late[0][i] + figures->late[1][i];
    for (size_t i = 0; i < HEALTH_LATENESS_CLASSES; i++) {
        sum += figures->late[0][i] + figures->late[1][i];
        if (sum * 100 >= total * 99)
            return i + 1 < HEALTH_LATENESS_CLASSES ? (i + 1) * HEALTH_LATENESS_WIDTH
                                                   : figures->late_max;
    }
    return 0;
}

static void add_engine(struct state_writer *writer, struct lyd_node *node,
                       const struct health_figures *figures)
{
    state_write_number(writer, node, "checks", figures->probes);
    state_write_number(writer, node, "running", figures->running);
    state_write_number(writer, node, "runs", figures->runs);
    state_write_number(writer, node, "failures", figures->failures);
    state_write_number(writer, node, "unable", figures->unable);
    state_write_number(writer, node, "lateness-p99", lateness_p99(figures));
    state_write_number(writer, node, "lateness-max", figures->late_max);
}

/* Numbers of the checks that a virtual server or a real server has of its own. */
static void number_checks(struct state_writer *writer, const struct entry *entry,
                          const struct lyd_node *node)
{
    struct lyd_node *check;
    LY_LIST_FOR(lyd_child(child_node(node, "health")), check)
    {
        uint32_t number = check->schema && !strcmp(check->schema->name, "check")
                              ? entry_row_number(entry, check)
                              : 0;
        if (number)
            state_write_number(writer, check, "number", number);
    }
}

static void number_all_checks(struct state_writer *writer, const struct entry *entry,
                              const struct lyd_node *node)
{
    const struct lyd_node *child;
    number_checks(writer, entry, node);
    LY_LIST_FOR(lyd_child(node), child)
    {
        if (child->schema && !strcmp(child->schema->name, "real-server"))
            number_checks(writer, entry, child);
    }
}

/* The lock is held for one entry at a time, so that a long reading does not keep checks waiting. */
static void add_entry(struct health_engine *engine, struct state_writer *writer,
                      const struct entry *entry, struct lyd_node *node)
{
    if (entry->unit->list)
        number_all_checks(writer, entry, node);
    uv_mutex_lock(&engine->lock);
    if (!entry->unit->list && !strcmp(entry->unit->top->name, "health-engine")) {
        add_engine(writer, node, &engine->figures);
        uv_mutex_unlock(&engine->lock);
        return;
    }
    const struct health_service *service =
        entry->unit->list && leaf_value(entry->node, "name")
            ? hash_table_find_text(&engine->services, leaf_value(entry->node, "name"))
            : NULL;
    if (service)
        add_service(writer, node, service);
    uv_mutex_unlock(&engine->lock);
}

enum outcome health_operational(struct backend *backend, const struct state_request *request,
                                struct error *err)
{
    struct health_engine *engine = backend->data;
    struct state_writer writer = {.err = err};
    for (size_t i = 0; engine && i < request->count && writer.outcome == DONE; i++)
        add_entry(engine, &writer, request->entries[i], request->nodes[i]);
    return writer.outcome;
}
