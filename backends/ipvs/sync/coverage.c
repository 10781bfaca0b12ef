#include "backends/ipvs/sync/coverage.h"

#include <netinet/ip.h>
#include <netinet/ip6.h>
#include <netinet/udp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

/* The kernel drops what exceeds its queue, and counts nothing. The default is in the thousands. */
#define LEAST_QUEUE 256

static unsigned long get_parameter(const struct ipvs_settings *held, const char *name)
{
    for (size_t i = 0; i < IPVS_PARAMETERS; i++)
        if (held->parameters[i] && !strcmp(ipvs_parameters[i].name, name))
            return strtoul(held->parameters[i], NULL, 10);
    return 0;
}

/*
 * The other parameters leave nothing out. The tap reads all of sync-ports. sync-retries only adds
 * entries, and sync-threshold counts only with a sync-period. A full socket of sync-sock-size makes
 * the master daemon wait, and the backup daemon's drops are counted.
 */
uint32_t sync_find_coverage(const struct ipvs_settings *held, unsigned mtu)
{
    const struct ipvs_daemon *daemon = &held->daemons[IPVS_MASTER];
    const size_t ip_size = daemon->family == AF_INET6 ? sizeof(struct ip6_hdr) : sizeof(struct ip);
    const unsigned long refresh = get_parameter(held, "sync-refresh-period");
    if (!refresh || get_parameter(held, "sync-period") ||
        get_parameter(held, "sync-persist-mode") || !get_parameter(held, "sync-version") ||
        get_parameter(held, "sync-qlen-max") < LEAST_QUEUE ||
        (daemon->on && ip_size + sizeof(struct udphdr) + daemon->max_length > mtu))
        return 0;
    return MAX(held->timeouts[IPVS_TIMEOUT_TCP], ipvs_standard_timeouts[IPVS_TIMEOUT_TCP]) +
           (uint32_t)refresh;
}
