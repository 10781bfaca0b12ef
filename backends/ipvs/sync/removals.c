#include "backends/ipvs/sync/removals.h"

#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/milliseconds.h"

struct sync_removal {
    struct ipvs_destination_id destination;
    struct ipvs_service_id service;
};

static void add_removal(struct sync_removals *removals, const struct ipvs_service_id *service,
                        const struct ipvs_destination *destination)
{
    ARRAY_APPEND(removals->list, removals->count, removals->room,
                 (struct sync_removal){destination->id, *service});
    removals->due = milliseconds_now() + SYNC_REPORT_MS;
}

bool sync_removals_note(struct sync_removals *removals, const struct ipvs_operations *operations)
{
    bool added = false;
    for (size_t i = 0; i < operations->count; i++) {
        const struct ipvs_operation *operation = &operations->list[i];
        added |= operation->verb == IPVS_ADD && operation->destination;
        if (operation->result || operation->verb != IPVS_DELETE)
            continue;
        if (operation->old_destination)
            add_removal(removals, operation->id, operation->old_destination);
        else
            for (size_t k = 0; k < operation->old_service->count; k++)
                add_removal(removals, operation->id, &operation->old_service->destinations[k]);
    }
    return added;
}

static int compare_address(const void *address, const void *element)
{
    const struct sync_removal *removal = element;
    return memcmp(address, removal->destination.address, sizeof removal->destination.address);
}

static int compare_removals(const void *a, const void *b)
{
    return compare_address(((const struct sync_removal *)a)->destination.address, b);
}

static bool had_entry(const struct sync_removal *removal, const struct sync_entry *entry)
{
    const struct ipvs_service_id *service = &removal->service;
    if (removal->destination.port && removal->destination.port != entry->real.port)
        return false;
    if (service->mark)
        return service->mark == entry->mark && service->family == entry->virtual.family;
    return service->protocol == entry->protocol &&
           (!service->port || service->port == entry->virtual.port) &&
           !memcmp(service->address, entry->virtual.address, sizeof service->address);
}

static bool is_removed(const struct sync_entry *entry, const void *arg)
{
    const struct sync_removals *removals = arg;
    const uint8_t *address = entry->real.address;
    for (size_t i = array_lower_bound(address, removals->list, removals->count,
                                      sizeof *removals->list, compare_address);
         i < removals->count && !compare_address(address, &removals->list[i]); i++)
        if (had_entry(&removals->list[i], entry))
            return true;
    return false;
}

void sync_removals_apply(struct sync_removals *removals, struct sync_records *records)
{
    if (!removals->count)
        return;
    qsort(removals->list, removals->count, sizeof *removals->list, compare_removals);
    const bool found = sync_records_drop(records, is_removed, removals);
    /* The records of a service for all ports look like those of its neighbour for one port. */
    for (size_t i = 0; found && i < removals->count; i++)
        if (!removals->list[i].service.mark && !removals->list[i].service.port)
            sync_records_note_gap(records);
    free(removals->list);
    *removals = (struct sync_removals){0};
}
