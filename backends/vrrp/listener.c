/*
 * Listens for the VRRP advertisements that keepalived does not report. keepalived drops
 * advertisements with another VRID or VRRP version, and drops all advertisements in the fault
 * state.
 *
 * The agent receives them on its own raw sockets while an instance is master or backup, or has
 * handed its addresses over. The advertisements also show whether a backup preempts.
 */
#include <errno.h>
#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "backends/vrrp/advertisement.h"
#include "backends/vrrp/model/area.h"
#include "backends/vrrp/vrrp.h"
#include "base/array.h"
#include "base/ip_address.h"
#include "base/milliseconds.h"
#include "privilege/privilege.h"

/*
 * The sockets are polled every READ_MS, and at most PACKETS_MAX packets are read each time, and
 * PACKETS_EACH more for each instance. This bounds the cost of a flood.
 */
#define READ_MS 500
#define PACKETS_MAX 512
#define PACKETS_EACH 8

/*
 * The socket's buffer for each of those packets. All instances may advertise at the same moment.
 * But one poll must empty the buffer, or an old advertisement would count as a new one.
 */
#define PACKET_ROOM 320

/* During a planned move, two nodes have the addresses until the next poll. */
#define MOVE_READ_MS 10

/*
 * Stored in place of the descriptor of a socket that could not be opened. The open is retried only
 * after the socket has been unneeded once, and is then needed again.
 */
#define FAILED_SOCKET (-2)

/* keepalived leaves out the addresses that do not fit. 255 of IPv4 are the smallest full list. */
#define FULL_LIST_SIZE 1020

/* A virtual address of an instance, to be looked for in advertisements. */
struct watched {
    struct vrrp_item *item;
    unsigned router_id, version;
    struct ip_address address;
    bool empty; /* The instance advertises no address, so `address` has only a family. */
    bool unicast;
};

/* The addresses of all instances. It lasts until the configuration changes. */
struct watch_list {
    struct watched *all;
    size_t count, room;
    struct ip_index index;       /* Finds the entries of `all`. */
    struct node_addresses links; /* Read when one poll first needs them. */
    bool has_buffer[2];          /* The buffer of each socket has the size for these instances. */
};

static bool is_watched(const struct vrrp_item *item)
{
    return !item->group &&
           (item->state == VRRP_MASTER || item->state == VRRP_BACKUP ||
            item->order.kind == VRRP_ORDER_FAIL_OVER || item->abandoned || item->kept_since);
}

static bool is_heard(const struct vrrp_item *item)
{
    return is_watched(item) || item->state == VRRP_FAULT;
}

static void add_addresses(struct vrrp_item *item, struct watch_list *list)
{
    const struct lyd_node *node = item->node;
    struct watched one = {.item = item,
                          .router_id = leaf_number(node, "virtual-router-id"),
                          .version = leaf_is(node, "version", "vrrp-v2") ? 2 : 3,
                          .address.family = AF_INET,
                          .empty = !child_node(node, "virtual-address"),
                          .unicast = child_node(node, "unicast-peer")};
    if (one.empty)
        ARRAY_APPEND(list->all, list->count, list->room, one);
    CHILDREN(node, "virtual-address", entry)
        if (ip_parse(leaf_value(entry, "address"), &one.address))
            ARRAY_APPEND(list->all, list->count, list->room, one);
}

static struct watch_list *make_list(struct vrrp_states *states)
{
    struct watch_list *list = xcalloc(1, sizeof(*list));
    for (size_t i = 0; i < states->count; i++)
        if (!states->items[i].group && states->items[i].node)
            add_addresses(&states->items[i], list);
    for (size_t i = 0; i < list->count; i++)
        ip_index_add(&list->index, list->all[i].address, &list->all[i]);
    return list;
}

void vrrp_listener_forget(struct vrrp *vrrp)
{
    AUTO_FREE struct watch_list *list = TAKE(vrrp->watched);
    if (!list)
        return;
    free(list->all);
    ip_index_clear(&list->index);
}

static void note_rival(struct vrrp *vrrp, const struct watched *watched,
                       const struct vrrp_advertisement *heard, const char *sender)
{
    struct vrrp_item *item = watched->item;
    const uint64_t now = uv_now(vrrp->backend->loop);
    char cause[160], text[sizeof(item->rival)];
    /* Each move brings a single advertisement of the other node. Only a series is a rival. */
    if (!item->rival_since || item->rival_since_change != item->last_change ||
        now > item->rival_expires) {
        item->rival_since = now;
        item->rival_since_change = item->last_change;
    }
    item->rival_expires = now + 2 * ((uint64_t)heard->interval_ms + READ_MS);
    if (heard->router_id != watched->router_id)
        snprintf(cause, sizeof(cause), "It has virtual-router-id %u, and this node %u.",
                 heard->router_id, watched->router_id);
    else if (heard->version != watched->version)
        snprintf(cause, sizeof(cause), "It has version vrrp-v%u, and this node vrrp-v%u.",
                 heard->version, watched->version);
    else
        snprintf(cause, sizeof(cause),
                 heard->version == 2
                     ? "Compare authentication and advertise-interval on both."
                     : "Compare the addresses on both, and turn v3_checksum_as_v2 off there.");
    snprintf(text, sizeof(text), "%s holds an address of this instance, too. %s", sender, cause);
    if (now - item->rival_since >= VRRP_SETTLED_MS)
        vrrp_rival_heard(vrrp, item, text);
}

/*
 * Return whether this node has sent an advertisement. A node is among its own unicast peers if it
 * got its address after keepalived.conf was written. A virtual address tells nothing: an address
 * owner sends from it, and a second master has it, too.
 */
static bool is_own_advertisement(struct watch_list *list, const struct vrrp_advertisement *heard,
                                 const char *sender)
{
    struct ip_address address;
    return ip_parse(sender, &address) && !vrrp_advertisement_has(heard, address.octets) &&
           node_addresses_read(&list->links) && node_addresses_find(&list->links, address);
}

/* Whether an entry is the first of its instance. */
static bool is_first(const struct watch_list *list, const struct watched *watched)
{
    return watched == list->all || watched[-1].item != watched->item;
}

/* Whether an advertisement has all addresses of the instance whose entries begin at `first`. */
static bool has_all_addresses(const struct watch_list *list, const struct watched *first,
                              const struct vrrp_advertisement *heard)
{
    if (first->empty || heard->count * heard->width >= FULL_LIST_SIZE)
        return true;
    for (const struct watched *at = first; at < list->all + list->count && at->item == first->item;
         at++)
        if (!vrrp_advertisement_has(heard, at->address.octets))
            return false;
    return true;
}

/*
 * Note that an advertisement has a watched address.
 * @param is_near The packet is from the local link. Any other only proves that a master exists.
 * @return false if this node has sent the advertisement.
 */
static bool note_address(struct vrrp *vrrp, struct watch_list *list, const struct watched *watched,
                         const struct vrrp_advertisement *heard, const char *sender, bool is_near)
{
    struct vrrp_item *item = watched->item;
    /*
     * A link-local address, or the lack of any address, does not identify a virtual router: routers
     * on other links may have the same. In these cases, the VRID must match too.
     */
    const bool local = watched->empty || ip_is_link_local(watched->address);
    if (!is_heard(item) || (local && heard->router_id != watched->router_id))
        return true;
    const bool master = item->state == VRRP_MASTER && !item->deposed;
    if (master && is_own_advertisement(list, heard, sender))
        return false;
    if (heard->priority && (is_near || watched->unicast)) {
        item->proven_at = milliseconds_now();
        if (is_first(list, watched) && has_all_addresses(list, watched, heard))
            item->whole_at = item->proven_at;
    }
    if (is_near && heard->priority)
        item->overheard_at = uv_now(vrrp->backend->loop);
    if (!is_near || !is_watched(item))
        return true;
    item->heard_priority = (int)heard->priority;
    vrrp_tell_master_silent(vrrp, item, false);
    if (!heard->priority) /* Priority 0 means that the master gives up. */
        return true;
    if (master && !local)
        note_rival(vrrp, watched, heard, sender);
    if (master)
        return true;
    item->heard_at = uv_now(vrrp->backend->loop);
    uv_mutex_lock(&vrrp->states.lock);
    snprintf(item->successor, sizeof(item->successor), "%s", sender);
    uv_mutex_unlock(&vrrp->states.lock);
    return true;
}

static void note_advertisement(struct vrrp *vrrp, struct watch_list *list,
                               const struct vrrp_advertisement *heard, const char *sender,
                               bool is_near)
{
    const int family = heard->width == 16 ? AF_INET6 : AF_INET;
    for (size_t i = 0; i < MAX(heard->count, 1); i++) {
        const struct ip_address address =
            heard->count ? ip_of_octets(family, heard->addresses + i * heard->width)
                         : (struct ip_address){.family = family};
        EACH_WITH_ADDRESS(&list->index, address, at)
            if (!note_address(vrrp, list, at->thing, heard, sender, is_near))
                return;
    }
}

/*
 * Write a packet's source address into `sender`.
 * @return false if the packet is not from the local link, that is, if its TTL is not 255 (RFC 5798,
 *     7.1).
 */
static bool find_sender(struct msghdr *message, char sender[INET6_ADDRSTRLEN])
{
    const struct cmsghdr *limit = CMSG_FIRSTHDR(message);
    int hops = 0;
    if (limit)
        memcpy(&hops, CMSG_DATA(limit), sizeof(hops));
    ip_text(ip_of_socket(message->msg_name), sender);
    return hops == 255 && *sender;
}

static void read_packets(struct vrrp *vrrp, int fd, bool ipv6, struct watch_list *list)
{
    const size_t most = PACKETS_MAX + PACKETS_EACH * vrrp->states.count;
    if (!list->has_buffer[ipv6])
        privilege_enlarge_buffer(fd, (int)most * PACKET_ROOM);
    list->has_buffer[ipv6] = true;
    for (size_t i = 0; i < most; i++) {
        uint8_t packet[4096 + 8];
        alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(int))];
        char sender[INET6_ADDRSTRLEN];
        struct sockaddr_in6 from;
        struct iovec data = {packet, sizeof(packet)};
        struct msghdr message = {.msg_name = &from,
                                 .msg_namelen = sizeof(from),
                                 .msg_iov = &data,
                                 .msg_iovlen = 1,
                                 .msg_control = control,
                                 .msg_controllen = sizeof(control)};
        struct vrrp_advertisement heard;
        const ssize_t size = recvmsg(fd, &message, MSG_DONTWAIT);
        if (size < 0)
            return;
        const bool is_near = find_sender(&message, sender);
        if (*sender && vrrp_advertisement_read(packet, (size_t)size, ipv6, &heard))
            note_advertisement(vrrp, list, &heard, sender, is_near);
    }
}

/*
 * Open a raw VRRP socket. It need not join the multicast groups: keepalived has joined them, and a
 * raw socket receives the groups that any socket has joined.
 */
static int open_socket(bool ipv6)
{
    static const int on = 1;
    const int fd = privilege_open_vrrp(ipv6);
    if (fd < 0) {
        log_warning(AREA_VRRP, "cannot listen for other masters: %s", strerror(errno));
        return FAILED_SOCKET;
    }
    setsockopt(fd, ipv6 ? IPPROTO_IPV6 : IPPROTO_IP, ipv6 ? IPV6_RECVHOPLIMIT : IP_RECVTTL, &on,
               sizeof(on));
    return fd;
}

/*
 * Join an instance's multicast group, because keepalived's membership ended when it died. A
 * repeated join is harmless.
 */
static void join_group(const struct vrrp *vrrp, int fd, bool ipv6, const struct vrrp_item *item)
{
    const struct lyd_node *node = item->node;
    const char *group = vrrp->states.groups[ipv6];
    struct group_req request = {.gr_interface =
                                    if_nametoindex(leaf_value_or(node, "interface", ""))};
    if (request.gr_interface && !(ipv6 ? uv_ip6_addr(group, 0, (void *)&request.gr_group)
                                       : uv_ip4_addr(group, 0, (void *)&request.gr_group)))
        setsockopt(fd, ipv6 ? IPPROTO_IPV6 : IPPROTO_IP, MCAST_JOIN_GROUP, &request,
                   sizeof(request));
}

static void close_socket(int *fd)
{
    if (*fd >= 0)
        close(*fd);
    *fd = -1;
}

void vrrp_listener_read(struct vrrp *vrrp)
{
    if (!vrrp->watched)
        vrrp->watched = make_list(&vrrp->states);
    struct watch_list *list = vrrp->watched;
    bool is_needed[2] = {false, false};
    for (const struct watched *at = list->all; at < list->all + list->count; at++) {
        const bool ipv6 = at->address.family == AF_INET6;
        int *fd = &vrrp->advertisements[ipv6];
        if (!is_heard(at->item))
            continue;
        is_needed[ipv6] = true;
        if (*fd == -1) {
            *fd = open_socket(ipv6);
            list->has_buffer[ipv6] = false;
        }
        if (*fd >= 0 && at->item->abandoned && is_first(list, at))
            join_group(vrrp, *fd, ipv6, at->item);
    }
    for (int ipv6 = 0; ipv6 < 2; ipv6++) {
        if (!is_needed[ipv6])
            close_socket(&vrrp->advertisements[ipv6]);
        if (vrrp->advertisements[ipv6] >= 0)
            read_packets(vrrp, vrrp->advertisements[ipv6], ipv6, list);
    }
    node_addresses_clear(&list->links);
}

static void on_read(uv_timer_t *timer)
{
    struct vrrp *vrrp = timer->data;
    vrrp_listener_read(vrrp);
    if (uv_now(timer->loop) >= vrrp->look_due) {
        vrrp->look_due = uv_now(timer->loop) + READ_MS / 2;
        vrrp_interfaces_follow(vrrp);
    }
    vrrp_observe_hearing(vrrp);
    vrrp_probes_run(vrrp);
    if (vrrp_leftovers_release(vrrp))
        uv_timer_start(timer, on_read, MOVE_READ_MS + vrrp->states.count / VRRP_INSTANCES_PER_MS,
                       READ_MS);
    else if (!vrrp->states.count)
        uv_timer_stop(timer);
}

void vrrp_listener_open(struct vrrp *vrrp)
{
    vrrp->advertisements[0] = vrrp->advertisements[1] = -1;
    vrrp->probes = (struct neighbours){.fds = {-1, -1}};
    uv_timer_init(vrrp->backend->loop, &vrrp->listener);
    vrrp->listener.data = vrrp;
}

bool vrrp_listener_has_failed(const struct vrrp *vrrp)
{
    return vrrp->advertisements[0] == FAILED_SOCKET || vrrp->advertisements[1] == FAILED_SOCKET;
}

void vrrp_listener_wake(struct vrrp *vrrp)
{
    uv_timer_start(&vrrp->listener, on_read, 0, READ_MS);
}

void vrrp_listener_close(struct vrrp *vrrp, void (*closed)(uv_handle_t *handle))
{
    vrrp_listener_forget(vrrp);
    close_socket(&vrrp->advertisements[0]);
    close_socket(&vrrp->advertisements[1]);
    close_socket(&vrrp->probes.fds[0]);
    close_socket(&vrrp->probes.fds[1]);
    uv_close((uv_handle_t *)&vrrp->listener, closed);
}
