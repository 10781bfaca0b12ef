#include "backends/ipvs/sync/channel.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/param.h>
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

void sync_send_whole_note(const struct sync_channel *channel, struct sync_note note)
{
    note.from = channel->agent;
    const struct sync_note_datagram datagram = sync_write_note(channel->sync_id, note);
    sync_channel_send(channel, &datagram, sizeof datagram);
}

void sync_send_note(const struct sync_channel *channel, enum sync_note_kind kind, uint32_t token)
{
    sync_send_whole_note(channel, (struct sync_note){.kind = kind, .token = token});
}

unsigned sync_channel_find_mtu(const struct sync_channel *channel, const char *interface)
{
    struct ifreq link = {0};
    snprintf(link.ifr_name, sizeof link.ifr_name, "%s", interface);
    if (ioctl(channel->fd, SIOCGIFFLAGS, &link) || !(link.ifr_flags & IFF_RUNNING) ||
        ioctl(channel->fd, SIOCGIFMTU, &link))
        return 0;
    return (unsigned)link.ifr_mtu;
}

uint32_t sync_channel_find_source(const struct sync_channel *channel, const char *interface)
{
    struct ifreq link = {0};
    snprintf(link.ifr_name, sizeof link.ifr_name, "%s", interface);
    if (!sync_channel_find_mtu(channel, interface) || ioctl(channel->fd, SIOCGIFADDR, &link))
        return 0;
    return ((const struct sockaddr_in *)&link.ifr_addr)->sin_addr.s_addr;
}

/* Write the group's address as /proc/net/udp does: each word in the machine's byte order. */
static void print_group(const struct sync_channel *channel, char text[static 33])
{
    const bool is_v6 = channel->group.any.sa_family == AF_INET6;
    const uint32_t *words =
        is_v6 ? channel->group.v6.sin6_addr.s6_addr32 : &channel->group.v4.sin_addr.s_addr;
    for (size_t i = 0; i < (is_v6 ? 4 : 1); i++)
        snprintf(text + 8 * i, 9, "%08X", words[i]);
}

struct sync_sockets sync_channel_find_sockets(const struct sync_channel *channel)
{
    const bool is_v6 = channel->group.any.sa_family == AF_INET6;
    AUTO_FCLOSE FILE *list = fopen(is_v6 ? "/proc/net/udp6" : "/proc/net/udp", "re");
    char line[256], group[33], address[33], port[8], queued[16], inode[24], dropped[24];
    struct sync_sockets found = {0};
    struct stat own;
    if (!list || fstat(channel->fd, &own))
        return found;
    print_group(channel, group);
    while (fgets(line, sizeof line, list)) {
        if (sscanf(line, "%*s %32[^:]:%7s %*s %*s %*[^:]:%15s %*s %*s %*s %*s %23s %*s %*s %23s",
                   address, port, queued, inode, dropped) != 5 ||
            strcmp(address, group) != 0)
            continue;
        const unsigned long index = strtoul(port, NULL, 16) - socket_address_port(&channel->group);
        if (index >= PRIVILEGE_SYNC_PORTS)
            continue;
        found.drops += strtoull(dropped, NULL, 10);
        found.ports = MAX(found.ports, (unsigned)index + 1);
        if (!index && strtoull(inode, NULL, 10) != own.st_ino) {
            found.daemon = strtoull(inode, NULL, 10);
            found.busy = strtoul(queued, NULL, 16) > 0;
            found.daemon_drops = strtoull(dropped, NULL, 10);
        }
    }
    return found;
}

struct sync_sockets sync_channel_await_daemon(const struct sync_channel *channel)
{
    const int64_t deadline = milliseconds_now() + DAEMON_MS;
    struct sync_sockets found = sync_channel_find_sockets(channel);
    while (found.busy && milliseconds_now() < deadline) {
        uv_sleep(1);
        found = sync_channel_find_sockets(channel);
    }
    return found;
}
