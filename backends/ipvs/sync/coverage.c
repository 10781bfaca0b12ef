#include "backends/ipvs/sync/coverage.h"

#include <netinet/ip.h>
#include <netinet/ip6.h>
#include <netinet/udp.h>
#include <string.h>
#include <sys/param.h>

/* The kernel drops what exceeds its queue, and counts nothing. The default is in the thousands. */
#define LEAST_QUEUE 256

#define OMISSION(name) "The director's parameter '" name "' leaves connections out of the sync."

/*
 * The other parameters leave nothing out. The tap reads all of sync-ports. sync-retries only adds
 * entries, and sync-threshold counts only with a sync-period. A full socket of sync-sock-size makes
 * the master daemon wait, and the backup daemon's drops are counted.
 */
const char *sync_find_omission(const struct ipvs_settings *held)
{
    if (ipvs_settings_number(held, "sync-persist-mode"))
        return OMISSION("sync-persist-mode");
    if (ipvs_settings_number(held, "sync-period"))
        return OMISSION("sync-period");
    if (!ipvs_settings_number(held, "sync-refresh-period"))
        return OMISSION("sync-refresh-period");
    if (!ipvs_settings_number(held, "sync-version"))
        return OMISSION("sync-version");
    return ipvs_settings_number(held, "sync-qlen-max") < LEAST_QUEUE ? OMISSION("sync-qlen-max")
                                                                     : NULL;
}

uint32_t sync_find_coverage(const struct ipvs_settings *held, unsigned mtu)
{
    const struct ipvs_daemon *daemon = &held->daemons[IPVS_MASTER];
    const size_t ip_size = daemon->family == AF_INET6 ? sizeof(struct ip6_hdr) : sizeof(struct ip);
    if (sync_find_omission(held) ||
        (daemon->on && ip_size + sizeof(struct udphdr) + daemon->max_length > mtu))
        return 0;
    return MAX(held->timeouts[IPVS_TIMEOUT_TCP], ipvs_standard_timeouts[IPVS_TIMEOUT_TCP]) +
           (uint32_t)ipvs_settings_number(held, "sync-refresh-period");
}
