#include "backends/ipvs/filter/nat_hooks.h"

#include "backends/ipvs/filter/kernel.h"
#include "backends/ipvs/kernel/area.h"

/*
 * Create or delete one NAT table: with `owned` the one that belongs to the socket, otherwise the
 * one that outlives the agent. On success, `*held` is set to `wanted`.
 */
static bool write_table(int handle, bool owned, bool wanted, bool *held,
                        char reason[FILTER_REASON_SIZE])
{
    struct filter_batch batch = {0};
    filter_batch_nat_hooks(&batch, owned, wanted);
    if (!filter_send(handle, &batch, reason))
        return false;
    *held = wanted;
    return true;
}

void filter_nat_hooks_update(struct filter_nat_hooks *hooks, int handle, const char *director)
{
    char reason[FILTER_REASON_SIZE];
    bool done = true;
    hooks->first_use |= hooks->users && !hooks->used;
    hooks->used = hooks->users || (hooks->used && !hooks->unwanted);
    const bool lasts = hooks->used && !hooks->users;
    if (hooks->owned != hooks->used)
        done = write_table(handle, true, hooks->used, &hooks->owned, reason);
    if (hooks->lasting != lasts || hooks->inherited)
        done &= write_table(handle, false, lasts, &hooks->lasting, reason);
    if (!done && !hooks->failed)
        log_warning(AREA_IPVS,
                    "director %s: a reload of the firewall may break connections of source NAT, "
                    "because %s",
                    director, reason);
    hooks->inherited &= !done;
    hooks->failed = !done;
}
