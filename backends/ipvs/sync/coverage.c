#include "backends/ipvs/sync/coverage.h"

#include <netinet/ip.h>
#include <netinet/ip6.h>
#include <netinet/udp.h>
#include <string.h>
#include <sys/param.h>

/* The kernel drops what exceeds its queue, and counts nothing. The default is in the thousands. */
#define LEAST_QUEUE 256

/*
 * The other parameters leave nothing out. The tap reads all of sync-ports. sync-retries only adds
 * entries, and sync-threshold counts only with a sync-period. A full socket of sync-sock-size makes
 * the master daemon wait, and the backup daemon's drops are counted.
 */
uint32_t sync_find_coverage(const struct ipvs_settings *held, unsigned mtu)
{
    const struct ipvs_daemon *daemon = &held->daemons[IPVS_MASTER];
    const size_t ip_size = daemon->family == AF_INET6 ? sizeof(struct ip6_hdr) : sizeof(struct ip);
    const unsigned long refresh = ipvs_settings_number(held, "sync-refresh-period");
    if (!refresh || ipvs_settings_number(held, "sync-period") ||
        ipvs_settings_number(held, "sync-persist-mode") ||
        !ipvs_settings_number(held, "sync-version") ||
        ipvs_settings_number(held, "sync-qlen-max") < LEAST_QUEUE ||
        (daemon->on && ip_size + sizeof(struct udphdr) + daemon->max_length > mtu))
        return 0;
    return MAX(held->timeouts[IPVS_TIMEOUT_TCP], ipvs_standard_timeouts[IPVS_TIMEOUT_TCP]) +
           (uint32_t)refresh;
}
