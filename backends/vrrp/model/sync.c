/*
 * Synchronisation daemons that follow instances.
 */
#include "backends/vrrp/model/sync.h"

#include <stdlib.h>
#include <string.h>

#include "agent/core/state.h"
#include "agent/datastore/lookup.h"
#include "agent/steering/connection_sync.h"
#include "backends/vrrp/model/generate.h"

#define DIRECTORS "/noria-director:directors/director"

/* By default the kernel repeats a connection with each 50th packet, so no time is enough for all.
 */
#define LEARNING_MS 30000

/* With sync-refresh-period, it repeats each busy connection within so many periods. */
#define LEARNING_PERIODS 3

/* The director whose daemons follow an instance, or NULL. */
static const struct lyd_node *find_director(const struct schema *schema,
                                            const struct snapshot *running, const char *instance)
{
    EACH_ENTRY(schema, running, DIRECTORS, entry)
        if (leaf_is(entry->node, "sync-daemon/vrrp-instance", instance))
            return entry->node;
    return NULL;
}

const char *vrrp_sync_interface(const struct schema *schema, const struct snapshot *running,
                                const char *instance)
{
    const struct lyd_node *director = find_director(schema, running, instance);
    const char *kept =
        leaf_value(lookup_node(schema, running, VRRP_INSTANCE, instance), "keep-connections");
    if (kept && !director)
        director = lookup_node(schema, running, DIRECTORS, "main");
    return leaf_value_or(director, "sync-daemon/master/interface",
                         leaf_value_or(director, "sync-daemon/backup/interface", kept));
}

/* The daemon of a director receives the connections of all its addresses. */
uint64_t vrrp_sync_learning_ms(const struct schema *schema, const struct snapshot *running)
{
    const struct director_setup setup = connection_sync_setup(schema, running, "main");
    const char *refresh = connection_sync_parameter(&setup, "sync-refresh-period");
    const char *packets = connection_sync_parameter(&setup, "sync-period");
    const uint64_t seconds = refresh ? strtoull(refresh, NULL, 10) : 0;
    if (!setup.keeper && !leaf_value(setup.director, "sync-daemon/backup/interface"))
        return 0;
    return seconds && packets && !strcmp(packets, "0") ? LEARNING_PERIODS * seconds * 1000
                                                       : LEARNING_MS;
}

void vrrp_sync_add(struct agent *agent, const struct state_request *request)
{
    struct snapshot *running = agent_running(agent);
    for (size_t i = 0; i < request->count; i++) {
        struct lyd_node *node = request->nodes[i];
        if (!strcmp(request->entries[i]->unit->path, VRRP_INSTANCE))
            state_add(node, "sync-interface",
                      vrrp_sync_interface(agent->schema, running, leaf_value(node, "name")));
    }
    snapshot_unref(running);
}
