#include "backends/ipvs/model/hashing.h"

#include <stdio.h>
#include <string.h>

#define SH_BUCKETS 256 /* from the distributions' CONFIG_IP_VS_SH_TAB_BITS */

static bool has_scheduler(const struct ipvs_service *service, const char *name)
{
    return strcmp(service->scheduler, name) == 0;
}

/*
 * Return whether sh may leave a destination without a hash bucket. It gives each destination in
 * turn as many buckets as its weight, until none are left.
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
 * sh and mh refuse a client that hashes to a full destination, or one with weight 0, unless their
 * common flag "fallback" is set. The fallback of sh finds only destinations with a bucket, so mh
 * replaces sh if a destination with spare capacity may have no bucket.
 *
 * dh refuses such a client too, and has no flag. lblc ignores the threshold of a destination that
 * it has chosen before. lblcr replaces these two: it also selects by the address that the client
 * asks for, and skips both kinds of destination.
 *
 * dh with thresholds is left alone if the service has a firewall mark. Caches and firewalls rely on
 * its fixed hash there, and on the parameter cache-bypass, which acts on a refusal.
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
