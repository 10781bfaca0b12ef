#include "backends/ipvs/sync/channel.h"

#include <errno.h>
#include <linux/filter.h>
#include <netinet/udp.h>
#include <string.h>
#include <unistd.h>

#include "backends/ipvs/sync/wire.h"
#include "base/array.h"
#include "privilege/privilege.h"

/* "NoTb". A connection in this place begins with 0 or 1. */
#define NOTE_MAGIC 0x4e6f5462

struct note {
    struct sync_header header;
    uint32_t magic, kind, token; /* in network order */
};

static bool set_option(int fd, int level, int name, int value)
{
    return !setsockopt(fd, level, name, &value, sizeof value);
}

/* The daemons' own datagrams may come by the thousand, and must not wake the agent. */
static bool filter_notes(int fd, uint8_t sync_id)
{
    const unsigned start = sizeof(struct udphdr);
    struct sock_filter steps[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, start + offsetof(struct note, magic)),
        BPF_JUMP(BPF_JMP | BPF_JEQ, NOTE_MAGIC, 0, 3),
        BPF_STMT(BPF_LD | BPF_H | BPF_ABS, start), /* a zero, and the sync ID */
        BPF_JUMP(BPF_JMP | BPF_JEQ, sync_id, 0, 1),
        BPF_STMT(BPF_RET, UINT16_MAX),
        BPF_STMT(BPF_RET, 0),
    };
    const struct sock_fprog filter = {COUNT(steps), steps};
    return !setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter);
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
    channel->fd = privilege_open_socket(&(struct privilege_socket){
        .family = daemon->family, .type = SOCK_DGRAM, .interface = daemon->interface});
    if (channel->fd < 0)
        return errno;
    if (filter_notes(channel->fd, daemon->sync_id) && join_group(channel, interface, daemon->ttl))
        return 0;
    const int error = errno;
    close(channel->fd);
    return error;
}

int sync_channel_send(const struct sync_channel *channel, const void *datagram, size_t size)
{
    const ssize_t sent = sendto(channel->fd, datagram, size, 0, &channel->group.any,
                                socket_address_size(&channel->group));
    return sent < 0 ? errno : 0;
}

void sync_send_note(const struct sync_channel *channel, enum sync_note kind, uint32_t token)
{
    const struct note note = {sync_make_header(channel->sync_id, 0, sizeof note), htonl(NOTE_MAGIC),
                              htonl(kind), htonl(token)};
    sync_channel_send(channel, &note, sizeof note);
}

bool sync_receive_note(const struct sync_channel *channel, uint32_t *kind, uint32_t *token)
{
    struct note note;
    if (recv(channel->fd, &note, sizeof note, 0) != sizeof note)
        return false;
    *kind = ntohl(note.kind);
    *token = ntohl(note.token);
    return true;
}
