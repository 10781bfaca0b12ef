#include "backends/ipvs/kernel/rtnetlink.h"

#include <errno.h>
#include <linux/if_addr.h>
#include <linux/rtnetlink.h>
#include <netlink/attr.h>
#include <netlink/msg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include "base/array.h"
#include "privilege/address.h"
#include "privilege/privilege.h"

#define RECEIVE_SIZE (32 * 1024)
#define PROTOCOL_ATTRIBUTE 11 /* IFA_PROTO of Linux 5.18; older kernels pass over it */
#define SILENCE_SECONDS 5
#define READINGS 100 /* until two agree; each takes a millisecond */
#define DUMPS 100    /* the most attempts at a dump that is not interrupted */

/* -- Sockets ---------------------------------------------------------------------------------- */

int ipvs_route_open(const char *path, unsigned groups, int *fd)
{
    struct timeval silence = {.tv_sec = SILENCE_SECONDS};
    int one = 1;
    *fd = privilege_open_netlink(path, NETLINK_ROUTE, groups);
    if (*fd < 0)
        return errno;
    setsockopt(*fd, SOL_NETLINK, NETLINK_GET_STRICT_CHK, &one, sizeof one);
    setsockopt(*fd, SOL_SOCKET, SO_RCVTIMEO, &silence, sizeof silence);
    return 0;
}

bool ipvs_route_drain(int fd)
{
    char buffer[RECEIVE_SIZE];
    bool any = false;
    /* An overrun is news, too: something was lost. */
    while (recv(fd, buffer, sizeof buffer, 0) > 0 || errno == ENOBUFS)
        any = true;
    return any;
}

/* -- Requests --------------------------------------------------------------------------------- */

/* sock_diag ends a dump with an error if it lacks a module. For routes, that is an empty table. */
static int find_dump_error(int fd, const struct nlmsghdr *done)
{
    int protocol = NETLINK_ROUTE;
    getsockopt(fd, SOL_SOCKET, SO_PROTOCOL, &protocol, &(socklen_t){sizeof protocol});
    return protocol == NETLINK_SOCK_DIAG ? -*(const int *)nlmsg_data(done) : 0;
}

/* Go through what was received. @return Whether the answer is complete. */
static bool go_through(int fd, char *buffer, ssize_t length, ipvs_route_take take, void *data,
                       int *error)
{
    int rest = (int)length;
    struct nlmsghdr *msg = (struct nlmsghdr *)buffer;
    for (; nlmsg_ok(msg, rest); msg = nlmsg_next(msg, &rest)) {
        if (msg->nlmsg_flags & NLM_F_DUMP_INTR && !*error)
            *error = EINTR; /* what was told before is not so any more */
        if (msg->nlmsg_type == NLMSG_DONE) {
            *error = *error ? *error : find_dump_error(fd, msg);
            return true;
        }
        if (msg->nlmsg_type == NLMSG_ERROR) {
            *error = -((struct nlmsgerr *)nlmsg_data(msg))->error;
            return true;
        }
        if (take && !*error)
            *error = take(fd, msg, data);
    }
    return false;
}

struct nl_msg *ipvs_route_request(int type, int flags, const void *body, size_t size)
{
    struct nl_msg *msg = allocated(nlmsg_alloc_simple(type, NLM_F_REQUEST | flags));
    nlmsg_append(msg, (void *)body, size, NLMSG_ALIGNTO);
    return msg;
}

int ipvs_route_ask(int fd, struct nl_msg *msg, ipvs_route_take take, void *data)
{
    char *buffer = xmalloc(RECEIVE_SIZE);
    int error = send(fd, nlmsg_hdr(msg), nlmsg_hdr(msg)->nlmsg_len, 0) < 0 ? errno : 0;
    bool complete = error != 0;
    while (!complete && error != E2BIG) {
        ssize_t length = recv(fd, buffer, RECEIVE_SIZE, 0);
        if (length < 0 && errno == EINTR)
            continue;
        if (length < 0) {
            error = errno == EAGAIN ? ETIMEDOUT : errno;
            break;
        }
        complete = go_through(fd, buffer, length, take, data, &error);
    }
    nlmsg_free(msg);
    free(buffer);
    return error;
}

int ipvs_route_dump(int fd, int type, const void *body, size_t size, ipvs_route_take take,
                    void *data)
{
    int error = EINTR;
    for (int i = 0; i < DUMPS && error == EINTR; i++)
        error = ipvs_route_ask(fd, ipvs_route_request(type, NLM_F_DUMP, body, size), take, data);
    return error;
}

int ipvs_interface_index(int fd, const char *interface)
{
    struct ifreq request = {0};
    snprintf(request.ifr_name, sizeof request.ifr_name, "%s", interface);
    return ioctl(fd, SIOCGIFINDEX, &request) < 0 ? 0 : request.ifr_ifindex;
}

int ipvs_interface_flags(int fd, const char *interface)
{
    struct ifreq request = {0};
    snprintf(request.ifr_name, sizeof request.ifr_name, "%s", interface);
    return ioctl(fd, SIOCGIFFLAGS, &request) < 0 ? -1 : (uint16_t)request.ifr_flags;
}

bool ipvs_interface_read(int fd, uint32_t index, struct ipvs_interface *last)
{
    struct ifreq request = {.ifr_ifindex = (int)index};
    if (index == last->index)
        return *last->name;
    *last = (struct ipvs_interface){.index = index};
    if (ioctl(fd, SIOCGIFNAME, &request) < 0)
        return false;
    memcpy(last->name, request.ifr_name, IF_NAMESIZE - 1);
    last->flags = ioctl(fd, SIOCGIFFLAGS, &request) < 0 ? 0 : (uint16_t)request.ifr_flags;
    return true;
}

/* Addresses that are being read. */
struct reading {
    uint8_t family;
    struct ipvs_addresses *addresses;
    struct ipvs_interface interface; /* That of the last address. */
};

static int take_address(int fd, const struct nlmsghdr *msg, void *data)
{
    struct reading *reading = data;
    struct ipvs_addresses *addresses = reading->addresses;
    struct nlattr *attrs[PROTOCOL_ATTRIBUTE + 1];
    const struct ifaddrmsg *body = nlmsg_data(msg);
    if (msg->nlmsg_type != RTM_NEWADDR ||
        nlmsg_parse((struct nlmsghdr *)msg, sizeof *body, attrs, PROTOCOL_ATTRIBUTE, NULL) < 0 ||
        body->ifa_family != reading->family) /* a kernel without IPv6 tells what it has instead */
        return 0;
    array_grow(&addresses->list, addresses->count, &addresses->room, sizeof(*addresses->list));
    struct ipvs_address *address = &addresses->list[addresses->count];
    *address = (struct ipvs_address){
        .family = body->ifa_family, .prefix_length = body->ifa_prefixlen, .scope = body->ifa_scope};
    struct nlattr *own = attrs[IFA_LOCAL] ? attrs[IFA_LOCAL] : attrs[IFA_ADDRESS];
    uint32_t flags = attrs[IFA_FLAGS] ? nla_get_u32(attrs[IFA_FLAGS]) : body->ifa_flags;
    if (!own || !ipvs_interface_read(fd, body->ifa_index, &reading->interface))
        return 0; /* the interface has gone meanwhile */
    memcpy(address->interface, reading->interface.name, IF_NAMESIZE);
    nla_memcpy(address->address, own, sizeof address->address);
    if (attrs[IFA_LABEL])
        nla_strlcpy(address->label, attrs[IFA_LABEL], sizeof address->label);
    if (strcmp(address->label, address->interface) == 0)
        address->label[0] = '\0';
    address->no_prefix_route = flags & IFA_F_NOPREFIXROUTE;
    address->source = !(flags & (address->family == AF_INET6 ? IFA_F_DEPRECATED : IFA_F_SECONDARY));
    address->ours =
        attrs[PROTOCOL_ATTRIBUTE] && nla_get_u8(attrs[PROTOCOL_ATTRIBUTE]) == IPVS_ADDRESS_PROTOCOL;
    addresses->count++;
    return 0;
}

/* Of one family: where all are asked for, the kernel forgets between two that it was interrupted.
 */
static int read_family(int fd, uint8_t family, struct ipvs_addresses *addresses)
{
    struct ifaddrmsg body = {.ifa_family = family};
    struct nl_msg *msg = ipvs_route_request(RTM_GETADDR, NLM_F_DUMP, &body, sizeof body);
    return ipvs_route_ask(fd, msg, take_address,
                          &(struct reading){.family = family, .addresses = addresses});
}

static bool is_same(const struct ipvs_addresses *one, const struct ipvs_addresses *other)
{
    for (size_t i = 0; i < one->count && i < other->count; i++)
        if (memcmp(one->list[i].address, other->list[i].address, sizeof one->list[i].address) ||
            strcmp(one->list[i].interface, other->list[i].interface) != 0)
            return false;
    return one->count == other->count;
}

/*
 * Of a change the kernel's mark comes a moment after the change itself (since Linux 6.9, whose
 * readers take no lock), so what is not marked may lack something nevertheless: two must agree.
 */
int ipvs_route_addresses(int fd, struct ipvs_addresses *addresses)
{
    struct ipvs_addresses last = {0};
    bool agreed = false;
    int error = EINTR;
    for (int i = 0; i < READINGS && !agreed && (!error || error == EINTR); i++) {
        struct ipvs_addresses now = {0};
        bool known = !error;
        error = read_family(fd, AF_INET, &now);
        if (!error)
            error = read_family(fd, AF_INET6, &now);
        agreed = !error && known && is_same(&last, &now);
        free(last.list);
        last = now;
    }
    if (agreed) {
        *addresses = last;
        return 0;
    }
    free(last.list);
    return error ? error : EINTR;
}

/* What tells the address. */
static struct nl_msg *new_message(int fd, int type, int flags, const struct ipvs_address *address)
{
    struct ifaddrmsg body = {.ifa_family = (uint8_t)address->family,
                             .ifa_prefixlen = address->prefix_length,
                             .ifa_scope = address->scope,
                             .ifa_index = (uint32_t)ipvs_interface_index(fd, address->interface)};
    int size = address->family == AF_INET6 ? 16 : 4;
    struct nl_msg *msg = ipvs_route_request(type, NLM_F_ACK | flags, &body, sizeof body);
    nla_put(msg, IFA_LOCAL, size, address->address);
    nla_put(msg, IFA_ADDRESS, size, address->address);
    return msg;
}

static int put_address(int fd, int mode, const struct ipvs_address *address)
{
    static const struct ifa_cacheinfo deprecated = {.ifa_valid = UINT32_MAX};
    /* A shared address has no duplicates to be looked for; waiting for that would delay it. */
    uint32_t flags = (address->family == AF_INET6 ? IFA_F_NODAD : 0) |
                     (address->no_prefix_route ? IFA_F_NOPREFIXROUTE : 0);
    if (!ipvs_interface_index(fd, address->interface))
        return ENODEV;
    struct nl_msg *msg = new_message(fd, RTM_NEWADDR, mode, address);
    nla_put_u32(msg, IFA_FLAGS, flags);
    nla_put_u8(msg, PROTOCOL_ATTRIBUTE, IPVS_ADDRESS_PROTOCOL);
    if (address->family == AF_INET6)
        nla_put(msg, IFA_CACHEINFO, sizeof deprecated, &deprecated);
    if (address->label[0])
        nla_put_string(msg, IFA_LABEL, address->label);
    return ipvs_route_ask(fd, msg, NULL, NULL);
}

int ipvs_route_add(int fd, const struct ipvs_address *address)
{
    return put_address(fd, NLM_F_CREATE | NLM_F_EXCL, address);
}

int ipvs_route_deprecate(int fd, const struct ipvs_address *address)
{
    return put_address(fd, NLM_F_REPLACE, address);
}

/* -- Deleting --------------------------------------------------------------------------------- */

struct nl_msg *ipvs_address_deletion(int fd, const struct ipvs_address *address)
{
    return new_message(fd, RTM_DELADDR, 0, address);
}

int ipvs_route_delete(int fd, const char *path, const struct ipvs_address *address)
{
    const struct privilege_address deleted = {.interface = address->interface,
                                              .family = address->family,
                                              .address = address->address,
                                              .prefix_length = address->prefix_length};
    const int error = privilege_delete_address(fd, path, &deleted);
    return error == EADDRNOTAVAIL || error == ENODEV ? 0 : error;
}
