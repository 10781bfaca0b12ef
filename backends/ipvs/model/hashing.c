#include "backends/ipvs/model/hashing.h"

#include <stdio.h>
#include <string.h>

#define SH_BUCKETS 256 /* from the distributions' CONFIG_IP_VS_SH_TAB_BITS */

static bool has_scheduler(const struct ipvs_service *service, const char *name)
{
    return strcmp(service->scheduler, name) == 0;
}

/*
 * Return whether the scheduler sh might leave a destination without any hash bucket. sh gives each
 * destination in turn as many buckets as its weight, until no buckets are left.
 */
static bool may_lack_buckets(const struct ipvs_service *service)
{
    uint64_t sum = 0, least = UINT32_MAX;
    for (size_t i = 0; i < service->count; i++) {
        const uint32_t weight = service->destinations[i].weight;
        sum += weight ? weight : 1;
        least = weight && weight < least ? weight : least;
    }
    return sum >= SH_BUCKETS + least;
}

/*
 * The schedulers sh and mh refuse a client that hashes to a destination that is full or has weight
 * 0, unless their flag "fallback" is set. The fallback of sh finds only destinations that own a
 * hash bucket. So mh replaces sh if a destination with spare capacity might own no bucket.
 *
 * dh refuses such a client too, and has no fallback flag. lblc ignores the threshold of a
 * destination that it has chosen before. So lblcr replaces dh and lblc: it also selects by the
 * address that the client asks for, but skips destinations that are full or have weight 0.
 *
 * Exception: thresholds do not cause dh to be replaced if the service has a firewall mark. There,
 * caches and firewalls rely on the fixed hash of dh, and on the parameter cache-bypass, which takes
 * effect when the scheduler refuses a client.
 */
void ipvs_hashing_adapt(struct ipvs_service *service)
{
    bool quiet = false, serving = false, limited = false;
    for (size_t i = 0; i < service->count; i++) {
        *(service->destinations[i].weight ? &serving : &quiet) = true;
        limited |= service->destinations[i].upper_threshold > 0;
    }
    if (has_scheduler(service, "sh") && limited && may_lack_buckets(service))
        snprintf(service->scheduler, sizeof service->scheduler, "mh");
    if ((has_scheduler(service, "sh") || has_scheduler(service, "mh")) && (quiet || limited))
        service->flags |= IP_VS_SVC_F_SCHED_SH_FALLBACK;
    else if ((has_scheduler(service, "dh") &&
              ((quiet && serving) || (limited && !service->id.mark))) ||
             (has_scheduler(service, "lblc") && limited))
        snprintf(service->scheduler, sizeof service->scheduler, "lblcr");
}
