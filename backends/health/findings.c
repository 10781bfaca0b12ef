#include "backends/health/findings.h"

#include <stdlib.h>

#include "agent/datastore/lookup.h"
#include "agent/event/findings.h"
#include "backends/health/service.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"

/* @param service NULL: none of its real servers is checked. Under the lock. */
static void judge_real(struct findings *findings, const struct health_service *service,
                       const struct lyd_node *real)
{
    const struct health_server *server =
        service ? service_find_server(service, leaf_value(real, "address"),
                                      (uint16_t)leaf_number(real, "port"))
                : NULL;
    if (!server || server->health == STEERING_UNCHECKED || service->suspended)
        findings->unchecked++;
    else if (server->health == STEERING_DOWN)
        findings_add(findings, NODE_WARNING, real, "real-server-down",
                     "It is down by its health checks.");
}

/* The lock is held for one virtual server at a time, so that checks do not wait. */
void health_findings(struct backend *backend, const struct snapshot *running,
                     struct findings *findings)
{
    struct health_engine *engine = backend->data;
    size_t count,
        first = snapshot_range(running, schema_unit_find(backend->schema, SERVERS), &count);
    for (size_t i = 0; engine && i < count; i++) {
        const struct lyd_node *virtual = running->entries[first + i]->node;
        if (!steering_serves(backend->agent, virtual))
            continue;
        uv_mutex_lock(&engine->lock);
        const struct health_service *service =
            hash_table_find_text(&engine->services, leaf_value(virtual, "name"));
        CHILDREN(virtual, "real-server", real)
            if (!leaf_is(real, "enabled", "false"))
                judge_real(findings, service, real);
        uv_mutex_unlock(&engine->lock);
    }
}
