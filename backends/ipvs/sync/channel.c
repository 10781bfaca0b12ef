#include "backends/ipvs/sync/channel.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <uv.h>

#include "base/cleanup.h"
#include "base/milliseconds.h"
#include "privilege/privilege.h"

#define DAEMON_MS 250

static bool set_option(int fd, int level, int name, int value)
{
    return !setsockopt(fd, level, name, &value, sizeof value);
}

static bool join_group(const struct sync_channel *channel, unsigned interface, int ttl)
{
    const bool is_v6 = channel->group.any.sa_family == AF_INET6;
    const int fd = channel->fd, level = is_v6 ? IPPROTO_IPV6 : IPPROTO_IP;
    struct group_req request = {.gr_interface = interface};
    memcpy(&request.gr_group, &channel->group, sizeof channel->group);
    return set_option(fd, SOL_SOCKET, SO_REUSEADDR, 1) && /* The backup daemon has the same port. */
           set_option(fd, level, is_v6 ? IPV6_MULTICAST_LOOP : IP_MULTICAST_LOOP, 0) &&
           set_option(fd, level, is_v6 ? IPV6_MULTICAST_HOPS : IP_MULTICAST_TTL, ttl) &&
           !privilege_bind(fd, &channel->group.any, socket_address_size(&channel->group)) &&
           !setsockopt(fd, level, MCAST_JOIN_GROUP, &request, sizeof request);
}

int sync_channel_open(struct sync_channel *channel, const struct ipvs_daemon *daemon,
                      unsigned interface)
{
    char group[INET6_ADDRSTRLEN];
    socket_address_parse(ip_text(ip_of_octets(daemon->family, daemon->group), group), daemon->port,
                         &channel->group);
    channel->sync_id = daemon->sync_id;
    channel->agent = (uint32_t)uv_hrtime() | 1;
    channel->fd = privilege_open_socket(&(struct privilege_socket){
        .family = daemon->family, .type = SOCK_DGRAM, .interface = daemon->interface});
    return channel->fd >= 0 && join_group(channel, interface, daemon->ttl) ? 0 : errno;
}

int sync_channel_send(const struct sync_channel *channel, const void *datagram, size_t size)
{
    const ssize_t sent = sendto(channel->fd, datagram, size, 0, &channel->group.any,
                                socket_address_size(&channel->group));
    return sent < 0 ? errno : 0;
}

void sync_send_note(const struct sync_channel *channel, enum sync_note_kind kind, uint32_t token)
{
    const struct sync_note_datagram note = sync_write_note(
        channel->sync_id, (struct sync_note){.kind = kind, .token = token, .from = channel->agent});
    sync_channel_send(channel, &note, sizeof note);
}

bool sync_channel_has_carrier(const struct sync_channel *channel, const char *interface)
{
    struct ifreq link = {0};
    snprintf(link.ifr_name, sizeof link.ifr_name, "%s", interface);
    return !ioctl(channel->fd, SIOCGIFFLAGS, &link) && (link.ifr_flags & IFF_RUNNING);
}

/* The backup daemon's socket is the other one with the channel's port. Return whether it exists. */
static bool read_daemon_socket(const struct sync_channel *channel, bool *busy, uint64_t *drops)
{
    const bool is_v6 = channel->group.any.sa_family == AF_INET6;
    AUTO_FCLOSE FILE *sockets = fopen(is_v6 ? "/proc/net/udp6" : "/proc/net/udp", "re");
    char line[256], port[8], queued[16], inode[24], dropped[24];
    struct stat own;
    if (!sockets || fstat(channel->fd, &own))
        return false;
    while (fgets(line, sizeof line, sockets))
        if (sscanf(line, "%*s %*[^:]:%7s %*s %*s %*[^:]:%15s %*s %*s %*s %*s %23s %*s %*s %23s",
                   port, queued, inode, dropped) == 4 &&
            strtoul(port, NULL, 16) == socket_address_port(&channel->group) &&
            strtoull(inode, NULL, 10) != own.st_ino) {
            *busy = strtoul(queued, NULL, 16) > 0;
            *drops = strtoull(dropped, NULL, 10);
            return true;
        }
    return false;
}

bool sync_channel_await_daemon(const struct sync_channel *channel, uint64_t *drops)
{
    const int64_t deadline = milliseconds_now() + DAEMON_MS;
    for (bool busy; read_daemon_socket(channel, &busy, drops); uv_sleep(1))
        if (!busy || milliseconds_now() >= deadline)
            return true;
    return false;
}
