#include "backends/ipvs/director/slots.h"

#include <string.h>
#include <sys/param.h>

#include "agent/datastore/lookup.h"
#include "backends/ipvs/kernel/area.h"
#include "base/array.h"
#include "base/pool.h"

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
            if (quiet->weight)
                continue;
            const uint32_t weight = (uint32_t)MAX(leaf_number_or(quiet->node, "weight", 1), 1);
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
