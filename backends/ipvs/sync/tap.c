#include "backends/ipvs/sync/tap.h"

#include <errno.h>
#include <linux/if_packet.h>
#include <netinet/ip.h>
#include <netinet/ip6.h>
#include <netinet/udp.h>
#include <string.h>

#include "agent/program/kept_socket.h"
#include "backends/ipvs/kernel/area.h"
#include "base/cleanup.h"

void sync_tap_open(struct sync_tap *tap, const struct ipvs_daemon *daemon, unsigned interface,
                   struct sync_records *records)
{
    AUTO_FREE char *name = xformat("sync-ports-%u-%u", interface, daemon->port);
    *tap = (struct sync_tap){.fd = kept_socket_take(name), .daemon = *daemon, .records = records};
    if (tap->fd >= 0) /* It has queued all that the daemon has sent since the last agent's end. */
        return;
    sync_records_note_gap(records);
    tap->fd = privilege_open_sync_tap(interface, daemon->port);
    if (tap->fd < 0) {
        log_warning(
            AREA_IPVS,
            "the sync daemon cannot be recorded, so a large connection table is slow to send: %s",
            strerrordesc_np(errno));
        return;
    }
    privilege_enlarge_buffer(tap->fd, PRIVILEGE_SYNC_BUFFER);
    kept_socket_give(name, tap->fd);
}

void sync_tap_note_loss(struct sync_tap *tap)
{
    sync_records_note_gap(tap->records);
    tap->sent++;
}

/*
 * The tap misses what the node's firewall or the interface's queue drops. Each socket of the daemon
 * is connected, so its IPv4 packets have consecutive IDs. A daemon that was restarted has new
 * sockets, and has lost its buffers.
 */
static void check_sequence(struct sync_tap *tap, const uint8_t *packet, size_t ip_size)
{
    struct iphdr ip;
    struct udphdr udp;
    memcpy(&ip, packet, sizeof ip);
    memcpy(&udp, packet + ip_size, sizeof udp);
    struct sync_tapped *last = &tap->last[ntohs(udp.dest) % PRIVILEGE_SYNC_PORTS];
    if (last->source_port &&
        (udp.source != last->source_port || (ip.version == 4 && ntohs(ip.id) != last->next_id)))
        sync_tap_note_loss(tap);
    *last = (struct sync_tapped){udp.source, (uint16_t)(ntohs(ip.id) + 1)};
}

static void take_packet(struct sync_tap *tap, const uint8_t *packet, size_t size)
{
    const bool is_v6 = *packet >> 4 == 6;
    const size_t ip_size = is_v6 ? sizeof(struct ip6_hdr) : (size_t)(*packet & 0xf) * 4;
    const size_t start = ip_size + sizeof(struct udphdr);
    const size_t group = is_v6 ? offsetof(struct ip6_hdr, ip6_dst) : offsetof(struct iphdr, daddr);
    if (size <= start || memcmp(packet + group, tap->daemon.group, is_v6 ? 16 : 4) != 0 ||
        !sync_has_id(packet + start, size - start, tap->daemon.sync_id)) {
        tap->sent--; /* The kernel has counted another program's packet. */
        return;
    }
    check_sequence(tap, packet, ip_size);
    sync_records_put_datagram(tap->records, packet + start, size - start, SYNC_FROM_DAEMON);
}

size_t sync_tap_read(struct sync_tap *tap, struct sync_inbox *inbox)
{
    const size_t count = sync_inbox_fill(inbox, tap->fd);
    for (size_t i = 0; i < count; i++)
        take_packet(tap, inbox->datagrams[i], inbox->headers[i].msg_len);
    return count;
}

void sync_tap_expect_restart(struct sync_tap *tap)
{
    memset(tap->last, 0, sizeof tap->last);
}

uint32_t sync_tap_count(struct sync_tap *tap)
{
    struct tpacket_stats tapped = {0}; /* since the last reading; the packets include the drops */
    getsockopt(tap->fd, SOL_PACKET, PACKET_STATISTICS, &tapped, &(socklen_t){sizeof tapped});
    if (tapped.tp_drops)
        sync_records_note_gap(tap->records);
    return atomic_fetch_add(&tap->sent, tapped.tp_packets) + tapped.tp_packets;
}
