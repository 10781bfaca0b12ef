#include "backends/ipvs/model/capacity.h"

#include <string.h>

/*
 * Return whether one destination accepts new connections. The kernel treats a destination as
 * overloaded from when it reaches its upper threshold until it falls below the lower one. The
 * kernel does not report that flag, so between the thresholds the answer is doubtful. The scheduler
 * ovf also uses the weight as a limit.
 */
static enum ipvs_capacity judge_destination(const struct ipvs_service *service,
                                            const struct ipvs_destination *destination)
{
    const uint64_t count = (uint64_t)destination->active + destination->inactive;
    const uint64_t upper = destination->upper_threshold, lower = destination->lower_threshold;
    if (!destination->weight)
        return IPVS_CAPACITY_NONE;
    if ((upper && count >= upper) ||
        (destination->active > destination->weight && !strcmp(service->scheduler, "ovf")))
        return IPVS_CAPACITY_FULL;
    if (upper && (lower ? count >= lower : count * 4 >= upper * 3))
        return IPVS_CAPACITY_DOUBTFUL;
    return IPVS_CAPACITY_ROOM;
}

/*
 * Return whether the scheduler refuses a client whose destination is unavailable, instead of
 * choosing another destination.
 */
static bool is_rigid(const struct ipvs_service *service)
{
    if (!strcmp(service->scheduler, "sh") || !strcmp(service->scheduler, "mh"))
        return !(service->flags & IP_VS_SVC_F_SCHED_SH_FALLBACK);
    return !strcmp(service->scheduler, "dh");
}

enum ipvs_capacity ipvs_capacity_of(const struct ipvs_service *service)
{
    enum ipvs_capacity best = IPVS_CAPACITY_NONE, worst = IPVS_CAPACITY_ROOM;
    if (!service)
        return IPVS_CAPACITY_ABSENT;
    for (size_t i = 0; i < service->count; i++) {
        const enum ipvs_capacity own = judge_destination(service, &service->destinations[i]);
        best = own < best ? own : best;
        worst = own > worst ? own : worst;
    }
    return best == IPVS_CAPACITY_ROOM && worst != best && is_rigid(service) ? IPVS_CAPACITY_SOME
                                                                            : best;
}
