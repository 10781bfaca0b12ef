#include "agent/node/neighbours.h"

#include <errno.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/icmp6.h>
#include <netinet/if_ether.h>
#include <netpacket/packet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "base/alloc.h"
#include "privilege/privilege.h"

#define READ_MOST 10000 /* the most packets that one call reads from each socket */

struct link {
    int fd, index;
    uint8_t mac[ETH_ALEN];
};

/* An IPv6 neighbour advertisement or solicitation. Both have the same layout. */
struct discovery {
    struct nd_neighbor_advert head;
    struct nd_opt_hdr option;
    uint8_t mac[ETH_ALEN];
};

static int send_arp(const struct link *link, struct link_address address, bool announces)
{
    struct sockaddr_ll all = {.sll_family = AF_PACKET,
                              .sll_protocol = htons(ETH_P_ARP),
                              .sll_ifindex = link->index,
                              .sll_halen = ETH_ALEN};
    struct ether_arp packet = {
        .ea_hdr = {htons(ARPHRD_ETHER), htons(ETH_P_IP), ETH_ALEN, 4, htons(ARPOP_REQUEST)}};
    memset(all.sll_addr, 0xff, ETH_ALEN);
    memcpy(packet.arp_sha, link->mac, ETH_ALEN);
    memcpy(packet.arp_tpa, address.octets, sizeof packet.arp_tpa);
    if (announces)
        memcpy(packet.arp_spa, address.octets, sizeof packet.arp_spa);
    return sendto(link->fd, &packet, sizeof packet, 0, (struct sockaddr *)&all, sizeof all) < 0
               ? errno
               : 0;
}

/*
 * Send a neighbour advertisement to all nodes (ff02::1) if `announces` is set. Otherwise send a
 * solicitation to the address's solicited-node group (ff02::1:ffXX:XXXX).
 */
static int send_discovery(const struct link *link, struct link_address address, bool announces)
{
    struct sockaddr_in6 group = {.sin6_family = AF_INET6,
                                 .sin6_addr.s6_addr = {0xff, 2, [15] = 1},
                                 .sin6_scope_id = (uint32_t)link->index};
    struct discovery packet = {
        .head.nd_na_type = announces ? ND_NEIGHBOR_ADVERT : ND_NEIGHBOR_SOLICIT,
        .option = {announces ? ND_OPT_TARGET_LINKADDR : ND_OPT_SOURCE_LINKADDR, 1}};
    memcpy(&packet.head.nd_na_target, address.octets, sizeof packet.head.nd_na_target);
    memcpy(packet.mac, link->mac, ETH_ALEN);
    if (announces) {
        packet.head.nd_na_flags_reserved = ND_NA_FLAG_OVERRIDE;
    } else {
        group.sin6_addr.s6_addr[11] = 1;
        group.sin6_addr.s6_addr[12] = 0xff;
        memcpy(group.sin6_addr.s6_addr + 13, address.octets + 13, 3);
    }
    return sendto(link->fd, &packet, sizeof packet, 0, (struct sockaddr *)&group, sizeof group) < 0
               ? errno
               : 0;
}

static int send_packet(struct neighbours *neighbours, struct link_address address, bool announces)
{
    const bool six = address.family == AF_INET6;
    struct ifreq request = {0};
    if (neighbours->fds[six] < 0)
        neighbours->fds[six] = privilege_open_neighbours(neighbours->path, six);
    struct link link = {.fd = neighbours->fds[six]};
    snprintf(request.ifr_name, sizeof request.ifr_name, "%s", address.interface);
    if (link.fd < 0 || ioctl(link.fd, SIOCGIFHWADDR, &request))
        return errno;
    if (request.ifr_hwaddr.sa_family != ARPHRD_ETHER)
        return ENOTSUP;
    memcpy(link.mac, request.ifr_hwaddr.sa_data, ETH_ALEN);
    if (ioctl(link.fd, SIOCGIFINDEX, &request))
        return errno;
    link.index = request.ifr_ifindex;
    return six ? send_discovery(&link, address, announces) : send_arp(&link, address, announces);
}

int neighbours_announce(struct neighbours *neighbours, struct link_address address)
{
    return send_packet(neighbours, address, true);
}

int neighbours_probe(struct neighbours *neighbours, struct link_address address)
{
    return send_packet(neighbours, address, false);
}

static uint64_t number_of(const uint8_t mac[ETH_ALEN])
{
    uint64_t number = 0;
    for (size_t i = 0; i < ETH_ALEN; i++)
        number = number << 8 | mac[i];
    return number;
}

uint64_t neighbours_mac_of(const struct ifaddrs *entry)
{
    const struct sockaddr_ll *link = (const void *)entry->ifa_addr;
    return link && link->sll_family == AF_PACKET && link->sll_hatype == ARPHRD_ETHER
               ? number_of(link->sll_addr)
               : 0;
}

void neighbours_read(struct neighbours *neighbours,
                     void (*heard)(void *arg, struct link_address address, uint64_t mac), void *arg)
{
    struct discovery advert;
    struct ether_arp arp;
    ssize_t size = 0;
    for (int i = 0; i < READ_MOST && neighbours->fds[0] >= 0 && size >= 0; i++) {
        size = recv(neighbours->fds[0], &arp, sizeof arp, 0);
        if (size == sizeof arp && arp.arp_op == htons(ARPOP_REPLY))
            heard(arg, (struct link_address){NULL, AF_INET, arp.arp_spa}, number_of(arp.arp_sha));
    }
    size = 0;
    for (int i = 0; i < READ_MOST && neighbours->fds[1] >= 0 && size >= 0; i++) {
        size = recv(neighbours->fds[1], &advert, sizeof advert, 0);
        if (size < (ssize_t)sizeof advert.head || advert.head.nd_na_type != ND_NEIGHBOR_ADVERT)
            continue;
        const bool has_mac =
            size == sizeof advert && advert.option.nd_opt_type == ND_OPT_TARGET_LINKADDR;
        heard(arg, (struct link_address){NULL, AF_INET6, advert.head.nd_na_target.s6_addr},
              has_mac ? number_of(advert.mac) : 0);
    }
}

static void on_closed(uv_fs_t *request)
{
    uv_fs_req_cleanup(request);
    free(request);
}

void neighbours_close(struct neighbours *neighbours, uv_loop_t *loop)
{
    for (int *fd = neighbours->fds; fd < neighbours->fds + 2; fd++) {
        if (*fd < 0)
            continue;
        uv_fs_t *request = xmalloc(sizeof *request);
        if (uv_fs_close(loop, request, *fd, on_closed)) {
            free(request);
            close(*fd);
        }
        *fd = -1;
    }
}
