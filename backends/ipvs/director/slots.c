#include "backends/ipvs/director/slots.h"

#include <string.h>
#include <sys/param.h>

#include "agent/datastore/lookup.h"
#include "backends/ipvs/kernel/area.h"
#include "base/array.h"
#include "base/pool.h"

/*
 * The setting "weight 0" does not say which weight came before. The highest weight of the virtual
 * server stands in, so no slot moves if the real servers had equal weights.
 */
static uint32_t find_slot_weight(const struct lyd_node *server, const struct lyd_node *real)
{
    const uint64_t own = leaf_number_or(real, "weight", 1);
    uint64_t highest = 1;
    if (own)
        return (uint32_t)own;
    CHILDREN(server, "real-server", other)
        highest = MAX(highest, leaf_number_or(other, "weight", 1));
    return (uint32_t)highest;
}

static void add_edit(struct ipvs_operations *operations, const struct ipvs_service *service,
                     const struct ipvs_destination *from, const struct ipvs_destination *to)
{
    ARRAY_APPEND(operations->list, operations->count, operations->room,
                 {IPVS_EDIT, &service->id, service, service, to, from, .result = IPVS_NOT_RUN});
}

void ipvs_slots_align(struct ipvs_engine *engine, const struct ipvs_table *desired)
{
    CLEANUP(ipvs_operations_clear) struct ipvs_operations operations = {0};
    CLEANUP(pool_clear) struct pool pool = {0};
    for (size_t i = 0; i < desired->count; i++) {
        const struct ipvs_service *service = &desired->services[i];
        for (size_t k = 0; k < service->count && !strcmp(service->scheduler, "mh"); k++) {
            const struct ipvs_destination *quiet = &service->destinations[k];
            /* A real server that leaves is no longer configured, and has the service's node. */
            if (quiet->weight || quiet->node == service->node)
                continue;
            const uint32_t weight = find_slot_weight(service->node, quiet->node);
            if (!ipvs_ledger_lacks_last_weight(engine->ledger, &service->id, quiet, weight))
                continue;
            struct ipvs_destination *weighted = pool_take(&pool, 1, sizeof *weighted);
            *weighted = *quiet;
            weighted->weight = weight;
            add_edit(&operations, service, quiet, weighted);
            add_edit(&operations, service, weighted, quiet);
        }
    }
    const int error =
        operations.count && engine->sock ? ipvs_engine_run(engine, &operations, true) : 0;
    if (error)
        log_warning(AREA_IPVS, "director %s: mh may choose other real servers than elsewhere: %s",
                    engine->name, strerrordesc_np(error));
}
