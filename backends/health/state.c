#include "backends/health/state.h"

#include <string.h>
#include <sys/param.h>

#include "agent/core/state.h"
#include "agent/datastore/lookup.h"
#include "agent/steering/farm.h"
#include "backends/health/service.h"
#include "backends/health/volume_checks.h"
#include "base/clock.h"

/* The container health of a node, which configuration may have left out. */
static struct lyd_node *health_of(struct lyd_node *node)
{
    struct lyd_node *child;
    LY_LIST_FOR(lyd_child(node), child)
    {
        if (child->schema && !strcmp(child->schema->name, "health"))
            return child;
    }
    const struct lys_module *module = ly_ctx_get_module_implemented(LYD_CTX(node), "noria-health");
    return lyd_new_inner(node, module, "health", 0, &child) ? NULL : child;
}

static void add_latency(struct lyd_node *node, const struct latency *latency)
{
    if (!latency)
        return;
    state_add_number(node, "latency", latency->last);
    state_add_number(node, "average-latency", latency->average);
    state_add_number(node, "minimum-latency", latency->least);
    state_add_number(node, "maximum-latency", latency->most);
    state_add_number(node, "median-latency", latency_percentile(latency, 50));
    state_add_number(node, "p99-latency", latency_percentile(latency, 99));
}

static void add_check(struct lyd_node *status, const struct health_check *check)
{
    const struct probe_status *probe = probe_status(check->subscriber.probe);
    struct lyd_node *node = state_add_row(status, "check", check->name, NULL);
    char end[CLOCK_TEXT_SIZE];
    if (check->number)
        state_add_number(node, "number", check->number);
    state_add(node, "state", health_state_name(check->verdict.state));
    state_add(node, "reason", health_reason_name(check->reason.settled));
    if (check->by_way)
        state_add(node, "via", "virtual-address");
    state_add_time(node, "last-run", probe->last_run);
    add_latency(node, probe->latency);
    state_add(node, "last-error", probe->error);
    if (probe->certificate_end) /* a date that does not move with this node's clock */
        state_add(node, "certificate-expiry", clock_text(probe->certificate_end, end));
    state_add_time(node, "since", check->since);
    state_add_time(node, "discontinuity-time", probe->counting_since);
    state_add_number(node, "runs", probe->runs);
    state_add_number(node, "failures", probe->failures);
}

static void add_change(struct lyd_node *status, const struct health_change *change)
{
    struct lyd_node *node = state_add_row(status, "change", NULL, NULL);
    state_add_time(node, "time", change->time);
    state_add(node, "state", health_state_name(change->health));
    state_add(node, "cause", health_cause_name(change->cause));
    state_add(node, "check", change->check);
    state_add(node, "error", change->error);
    if (change->latency)
        state_add_number(node, "latency", change->latency);
}

static struct lyd_node *status_of(struct lyd_node *node)
{
    return state_add_container(health_of(node), "status");
}

bool health_find_unconfirmed(const struct health_server *server, uint64_t *milliseconds)
{
    const bool has_other_role = server->why.reason && server_has_other_role(server);
    const bool answers = has_other_role && server->why.reason == REASON_WRONG_ANSWER;
    const bool is_well = answers || server->health == STEERING_UP;
    uint64_t age = is_well ? 0 : UINT32_MAX;
    if (!server->check_count || server->service->suspended || (is_well && !server_is_out(server)) ||
        (has_other_role && !answers && !server->had_role))
        return false;
    const uint64_t now = uv_hrtime();
    for (size_t i = 0; i < server->check_count; i++) {
        const struct health_check *check = &server->checks[i];
        const struct probe_status *probe = probe_status(check->subscriber.probe);
        const bool is_down = check->verdict.state == STEERING_DOWN;
        const uint64_t seen_at = is_down ? probe->answered_at : probe->passed_at;
        if (!is_down || (answers && check->reason.settled == REASON_WRONG_ANSWER))
            age = MAX(age, seen_at ? (now - seen_at) / HEALTH_MS : UINT32_MAX);
    }
    *milliseconds = MIN(age, UINT32_MAX);
    return true;
}

static void add_server(struct lyd_node *real, const struct health_server *server)
{
    struct lyd_node *status = status_of(real);
    state_add(status, "state", health_state_name(server->health));
    state_add_time(status, "since", server->since);
    state_add(status, "reason", health_reason_name(server->why.reason));
    if (server->why.port_is_dead)
        state_add_flag(status, "port-is-dead", true);
    if (server->flap)
        state_add_flag(status, "flapping", server->flap->flapping);
    state_add(status, "exception",
              server->told.ramp_step          ? "slow-start"
              : server->may_stay              ? "kept"
              : server_has_other_role(server) ? "other-role"
                                              : NULL);
    uint64_t age;
    if (health_find_unconfirmed(server, &age))
        state_add_number(status, "unconfirmed-for", age);
    for (size_t i = 0; i < server->check_count; i++)
        add_check(status, &server->checks[i]);
    for (size_t i = 0; server->history && server->history[i].time; i++)
        add_change(status, &server->history[i]);
}

static void add_servers(struct lyd_node *virtual, const char *list,
                        const struct health_service *service)
{
    CHILDREN(virtual, list, child) {
        const struct health_server *server =
            service_find_server(service, steering_key_of(child, NULL));
        if (server)
            add_server((struct lyd_node *)child, server);
    }
}

/* The reader asks, so that the first results of many new servers stay cheap. */
static bool is_backup_in_place_of_new(const struct health_service *service)
{
    CLEANUP(farm_clear) struct farm farm = {};
    bool has_new = false;
    for (size_t i = 0; i < service->server_count; i++)
        has_new |= service->servers[i].newness == NEW_HELD;
    if (!has_new || service->total_count == service->server_count)
        return false;
    farm_read(service->engine->backend->agent, service->entry->node, service->name, &farm);
    return who_serves(&farm).answer == SERVES_FROM_BACKUP;
}

static void add_service(struct lyd_node *virtual, const struct health_service *service)
{
    static const char *const answers[] = {[SERVES_NOBODY] = "nobody",
                                          [SERVES_SORRY_PAGE] = "sorry-page",
                                          [SERVES_BY_FLOOR] = "failed-servers",
                                          [SERVES_FROM_BACKUP] = "backup-pool",
                                          [SERVES] = "real-servers"};
    struct lyd_node *status = status_of(virtual);
    state_add(status, "quorum-state", service->lost ? "lost" : "met");
    state_add_time(status, "since", service->lost_since);
    if (service_needs_answer(service))
        state_add(status, "served-by", answers[service->answer]);
    else if (is_backup_in_place_of_new(service))
        state_add(status, "served-by", answers[SERVES_FROM_BACKUP]);
    if (service->ha_suspend)
        state_add_flag(status, "suspended", service->suspended);
    state_add_number(status, "servers-up", service->up);
    state_add_number(status, "servers-down", service->down);
    size_t unchecked = 0;
    for (size_t i = 0; i < service->server_count; i++)
        unchecked +=
            service->servers[i].health == STEERING_UNCHECKED && !service->servers[i].is_removed;
    state_add_number(status, "servers-unchecked", unchecked);
    state_add_number(status, "weight-up", service->weight_up);
    add_servers(virtual, "real-server", service);
    add_servers(virtual, "sorry-server", service);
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

static void add_engine(struct lyd_node *node, const struct health_figures *figures)
{
    state_add_number(node, "checks", figures->probes);
    state_add_number(node, "running", figures->running);
    state_add_number(node, "runs", figures->runs);
    state_add_number(node, "failures", figures->failures);
    state_add_number(node, "unable", figures->unable);
    state_add_number(node, "lateness-p99", lateness_p99(figures));
    state_add_number(node, "lateness-max", figures->late_max);
}

/* Numbers of the checks that a virtual server or a real server has of its own. */
static void number_checks(const struct entry *entry, const struct lyd_node *node)
{
    CHILDREN(child_node(node, "health"), "check", check) {
        uint32_t number = entry_row_number(entry, check);
        if (number)
            state_add_number((struct lyd_node *)check, "number", number);
    }
}

static void number_all_checks(const struct entry *entry, const struct lyd_node *node)
{
    number_checks(entry, node);
    CHILDREN(node, "real-server", real)
        number_checks(entry, real);
    CHILDREN(node, "sorry-server", sorry)
        number_checks(entry, sorry);
}

/* The lock is held for one entry at a time, so that a long reading does not keep checks waiting. */
static void add_entry(struct health_engine *engine, const struct entry *entry,
                      struct lyd_node *node)
{
    if (entry->unit->list)
        number_all_checks(entry, node);
    uv_mutex_lock(&engine->lock);
    if (!entry->unit->list && !strcmp(entry->unit->top->name, "health-engine")) {
        add_engine(node, &engine->figures);
        uv_mutex_unlock(&engine->lock);
        return;
    }
    const struct health_service *service =
        entry->unit->list && leaf_value(entry->node, "name")
            ? hash_table_find_text(&engine->services, leaf_value(entry->node, "name"))
            : NULL;
    if (service)
        add_service(node, service);
    uv_mutex_unlock(&engine->lock);
}

enum outcome health_operational(struct backend *backend, const struct state_request *request,
                                struct error *err)
{
    struct health_engine *engine = backend->data;
    for (size_t i = 0; engine && i < request->count; i++)
        if (strcmp(request->entries[i]->unit->path, HEALTH_VOLUME) != 0)
            add_entry(engine, request->entries[i], request->nodes[i]);
    return DONE;
}
