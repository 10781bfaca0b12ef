/*
 * Suspension: checks that are run only while this node holds an address of their virtual server.
 *
 * Verdicts stay as they are meanwhile. When an address comes, the checks begin anew, spread over
 * the warm-up as at the start.
 */
#include <errno.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/health/io/area.h"
#include "backends/health/watch.h"

static void add_addresses(struct health_service *service, const struct lyd_node *node)
{
    service->held_count += address_range_of_service(node, &service->held[service->held_count]);
}

enum outcome service_fill_addresses(struct health_service *service, const struct lyd_node *node,
                                    struct error *err)
{
    const struct lyd_node *health = child_node(node, "health");
    const char *director = leaf_value(node, "director");
    if (!leaf_flag(health, "ha-suspend"))
        return DONE;
    if (director && strcmp(director, "main") != 0)
        return check_refuse(health, "ha-suspend", err,
                            "Only addresses of the director main are watched: remove "
                            "ha-suspend, or the virtual server's director.");
    service->ha_suspend = true;
    service->held = xcalloc(1 + lookup_count(node, "member"), sizeof(*service->held));
    add_addresses(service, node);
    CHILDREN(node, "member", member)
        add_addresses(service, member);
    return service->held_count
               ? DONE
               : check_refuse(health, "ha-suspend", err,
                              "A firewall mark has no address that this node could hold: "
                              "remove ha-suspend.");
}

/* Without the kernel's word it is better to check in vain than not at all. */
static bool is_held(const struct health_service *service)
{
    struct health_engine *engine = service->engine;
    if (!engine->addresses && !engine->addresses_unknown) {
        engine->addresses =
            address_watch_new(engine->backend->loop, services_review_addresses, engine);
        engine->addresses_unknown = !engine->addresses;
        if (!engine->addresses)
            log_warning(AREA_HEALTH,
                        "the node's addresses cannot be watched, so no checks are suspended: %s",
                        strerror(errno));
    }
    if (!engine->addresses)
        return true;
    for (size_t i = 0; i < service->held_count; i++)
        if (address_watch_has(engine->addresses, &service->held[i]))
            return true;
    return false;
}

bool service_is_suspended(const struct health_service *service)
{
    return service->ha_suspend && !is_held(service);
}

/*
 * Results in a row that were under way say nothing by the time that checks go on. The master may
 * give a new server clients meanwhile, whose connections have to survive a failover. A server that
 * was down here may have served there for long, and needs no slow start.
 */
static void forget_streaks(struct health_service *service)
{
    for (size_t i = 0; i < service->total_count; i++)
        for (size_t c = 0; c < service->servers[i].check_count; c++) {
            service->servers[i].newness = NEW_NEVER;
            service->servers[i].is_cold = false;
            service->servers[i].checks[c].verdict.streak = 0;
            service->servers[i].checks[c].reason = (struct reason_streak){};
            service->servers[i].checks[c].was_paused = true;
        }
}

void service_review_addresses(struct health_service *service)
{
    bool suspended = service_is_suspended(service);
    if (suspended == service->suspended)
        return;
    if (!suspended) /* first, so that no reader finds their results overdue */
        service_for_each_check(service, probe_subscribe);
    uv_mutex_lock(&service->engine->lock);
    service->suspended = suspended;
    forget_streaks(service);
    uv_mutex_unlock(&service->engine->lock);
    if (suspended)
        service_for_each_check(service, probe_unsubscribe);
    for (size_t i = 0; i < service->server_count; i++)
        server_update_steering(&service->servers[i]);
    publish_service_conditions(service);
    log_notice(AREA_HEALTH, "checks of %s %s", service->name,
               suspended ? "are suspended: this node holds none of its addresses"
                         : "go on: this node holds an address of it");
}

void services_review_addresses(void *arg)
{
    struct health_engine *engine = arg;
    struct health_service *service = NULL;
    while ((service = hash_table_next(&engine->services, service)))
        service_review_addresses(service);
}
