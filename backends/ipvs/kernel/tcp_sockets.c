#include "backends/ipvs/kernel/tcp_sockets.h"

#include <errno.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"

/*
 * Count in a list whose lines begin like "7: 0100007F:0050 0100007F:9C40 01". The fields are a
 * number, the local end, the remote end and the state. Return 0 or an errno.
 */
static int count_in_list(const char *path, const char *local_end, uint64_t *count)
{
    char line[256], end[40], state[3];
    AUTO_FCLOSE FILE *list = fopen(path, "re");
    if (!list)
        return errno;
    while (fgets(line, sizeof line, list)) {
        if (sscanf(line, "%*s %39s %*s %2s", end, state) != 2 || strcmp(end, local_end) != 0)
            continue;
        const long number = strtol(state, NULL, 16);
        *count += number != TCP_LISTEN && number != TCP_TIME_WAIT;
    }
    return ferror(list) ? EIO : 0;
}

uint64_t ipvs_count_tcp_sockets(struct ip_address address, uint16_t port)
{
    /* A socket of IPv6 also accepts clients of IPv4, with a mapped address. */
    uint32_t words[4] = {0, 0, htonl(0xffff)};
    const bool ipv4 = address.family == AF_INET;
    char end[40];
    uint64_t count = 0;
    memcpy(ipv4 ? &words[3] : words, address.octets, ipv4 ? sizeof words[3] : sizeof words);
    snprintf(end, sizeof end, "%08X%08X%08X%08X:%04X", words[0], words[1], words[2], words[3],
             port);
    int error = count_in_list("/proc/net/tcp6", end, &count);
    if (ipv4 && (!error || error == ENOENT)) {
        snprintf(end, sizeof end, "%08X:%04X", words[3], port);
        error = count_in_list("/proc/net/tcp", end, &count);
    }
    return error ? UINT64_MAX : count;
}
