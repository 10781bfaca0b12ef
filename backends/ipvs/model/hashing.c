#include "backends/ipvs/model/hashing.h"

#include <stdio.h>
#include <string.h>

#define SH_BUCKETS 256 /* CONFIG_IP_VS_SH_TAB_BITS, as distributions have it */

static bool has_scheduler(const struct ipvs_service *service, const char *name)
{
    return strcmp(service->scheduler, name) == 0;
}

/* sh gives each destination as many buckets as its weight, in their order, until none is left. */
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
 * sh and mh refuse a client whose hash leads to such a destination, unless they have the flag
 * fallback; both have the same flag. The fallback of sh finds only destinations with a bucket, so
 * mh stands in where one with room may have none.
 *
 * dh refuses such a client and has no flag. lblc does not look at the threshold of a destination
 * that it has chosen before. lblcr stands in for these two: it also goes by the address that the
 * client asks for, and passes over both kinds.
 *
 * Behind a firewall mark, dh with thresholds is left alone. Caches and firewalls rely on its fixed
 * hash there, and on the parameter cache-bypass, which acts on a refusal.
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
