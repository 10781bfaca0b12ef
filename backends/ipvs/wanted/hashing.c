#include "backends/ipvs/wanted/hashing.h"

#include <stdio.h>
#include <string.h>

static bool has_scheduler(const struct ipvs_service *service, const char *name)
{
    return strcmp(service->scheduler, name) == 0;
}

/*
 * sh and mh refuse a client whose hash leads to such a destination, unless they have the flag
 * fallback; both have the same flag. dh refuses it and has no flag. lblc does not look at the
 * threshold of a destination that it has chosen before. lblcr stands in for these two: it also
 * goes by the address that the client asks for, and passes over both kinds.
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
    if ((has_scheduler(service, "sh") || has_scheduler(service, "mh")) && (quiet || limited))
        service->flags |= IP_VS_SVC_F_SCHED_SH_FALLBACK;
    else if ((has_scheduler(service, "dh") &&
              ((quiet && serving) || (limited && !service->id.mark))) ||
             (has_scheduler(service, "lblc") && limited))
        snprintf(service->scheduler, sizeof service->scheduler, "lblcr");
}
