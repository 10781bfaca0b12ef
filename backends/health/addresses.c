#include "backends/health/addresses.h"

#include <errno.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "agent/datastore/entry.h"
#include "agent/datastore/lookup.h"
#include "backends/health/io/area.h"
#include "base/array.h"
#include "base/ip_address.h"
#include "privilege/privilege.h"

#define BUFFER_SIZE 32768

struct address_watch {
    int fd;
    uv_poll_t handle;
    void (*changed)(void *arg);
    void *arg;
    struct ip_address *held; /* in order; owned */
    size_t count, room;
};

/* Order addresses by family, and then by their octets. */
static int compare(const void *a, const void *b)
{
    return memcmp(a, b, sizeof(struct ip_address));
}

/* Return the index of the first held address that is not less than this one. */
static size_t place_of(const struct address_watch *watch, struct ip_address address)
{
    return array_lower_bound(&address, watch->held, watch->count, sizeof(address), compare);
}

bool address_watch_has(const struct address_watch *watch, const struct address_range *range)
{
    size_t place = place_of(watch, range->first);
    return place < watch->count && address_range_has(range, watch->held[place]);
}

bool address_range_has(const struct address_range *range, struct ip_address address)
{
    return compare(&range->first, &address) <= 0 && compare(&address, &range->last) <= 0;
}

struct address_range address_range_of_prefix(struct ip_address address, unsigned length)
{
    struct address_range range = {address, address};
    for (unsigned bit = length; bit < address.length; bit++) {
        const uint8_t mask = 0x80 >> bit % 8;
        range.first.octets[bit / 8] &= (uint8_t)~mask;
        range.last.octets[bit / 8] |= mask;
    }
    return range;
}

bool address_range_of_service(const struct lyd_node *service, struct address_range *range)
{
    struct ip_address address;
    if (!ip_parse(leaf_value(service, "address"), &address))
        return false;
    *range =
        address_range_of_prefix(address, leaf_number_or(service, "prefix-length", address.length));
    const char *last = leaf_value(service, "last-address");
    if (last)
        ip_parse(last, &range->last);
    return true;
}

static void add(struct address_watch *watch, struct ip_address address)
{
    size_t place = place_of(watch, address);
    if (place < watch->count && ip_equal(watch->held[place], address))
        return; /* it is on several interfaces */
    array_grow(&watch->held, watch->count, &watch->room, sizeof(address));
    memmove(watch->held + place + 1, watch->held + place,
            (watch->count++ - place) * sizeof(address));
    watch->held[place] = address;
}

/* Add the address that a message is about, if there is one. */
static void add_from_message(struct address_watch *watch, const struct nlmsghdr *message)
{
    const struct ifaddrmsg *about = NLMSG_DATA(message);
    ssize_t left = IFA_PAYLOAD(message);
    const void *found = NULL;
    if (about->ifa_family != AF_INET && about->ifa_family != AF_INET6)
        return;
    /* Of a point-to-point link, IFA_LOCAL is ours and IFA_ADDRESS the other end's. */
    for (const struct rtattr *at = IFA_RTA(about); RTA_OK(at, left); at = RTA_NEXT(at, left))
        if (RTA_PAYLOAD(at) >= (about->ifa_family == AF_INET6 ? 16 : 4) &&
            (at->rta_type == IFA_LOCAL || (at->rta_type == IFA_ADDRESS && !found)))
            found = RTA_DATA(at);
    if (found)
        add(watch, ip_of_octets(about->ifa_family, found));
}

/* Take in what one datagram holds, in a dump. @return Whether the dump goes on; else *error says
 * how it has ended. */
static bool take_in(struct address_watch *watch, const char *buffer, size_t size, int *error)
{
    ssize_t left = size;
    for (const struct nlmsghdr *at = (const void *)buffer; NLMSG_OK(at, left);
         at = NLMSG_NEXT(at, left)) {
        if (at->nlmsg_type == NLMSG_ERROR)
            *error = -((const struct nlmsgerr *)NLMSG_DATA(at))->error;
        if (at->nlmsg_type == NLMSG_DONE || at->nlmsg_type == NLMSG_ERROR)
            return false;
        if (at->nlmsg_type == RTM_NEWADDR)
            add_from_message(watch, at);
    }
    return true;
}

static int read_dump(struct address_watch *watch, int fd, char *buffer)
{
    ssize_t size;
    int error = 0;
    do /* the kernel answers at once */
        size = recv(fd, buffer, BUFFER_SIZE, 0);
    while ((size < 0 && errno == EINTR) ||
           (size > 0 && take_in(watch, buffer, (size_t)size, &error)));
    return size > 0 ? error : size ? errno : EPIPE;
}

/* Read all that is held anew. If that fails, what was known stays. @return An errno, or 0. */
static int read_all(struct address_watch *watch)
{
    struct {
        struct nlmsghdr header;
        struct ifaddrmsg about;
    } request = {.header = {.nlmsg_len = sizeof(request),
                            .nlmsg_type = RTM_GETADDR,
                            .nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP}};
    struct address_watch next = {0};
    AUTO_FREE char *buffer = xmalloc(BUFFER_SIZE);
    AUTO_CLOSE int fd = privilege_open_netlink(NULL, NETLINK_ROUTE, 0);
    const bool sent = fd >= 0 && send(fd, &request, sizeof(request), 0) >= 0;
    const int error = sent ? read_dump(&next, fd, buffer) : errno;
    free(error ? next.held : watch->held);
    if (!error) {
        watch->held = next.held;
        watch->count = next.count;
        watch->room = next.room;
    }
    return error;
}

/*
 * Events say that there is something new, and no more is taken from them: one address may be on
 * several interfaces, and one that is only changed is told of as a new one.
 */
static void on_event(uv_poll_t *handle, int status, int events)
{
    struct address_watch *watch = handle->data;
    char buffer[8192];
    while (recv(watch->fd, buffer, sizeof(buffer), 0) > 0 || errno == EINTR || errno == ENOBUFS)
        continue;
    if (status < 0) /* more came than there was room for: libuv has stopped */
        uv_poll_start(handle, UV_READABLE, on_event);
    int error = read_all(watch);
    if (error)
        log_warning(AREA_HEALTH, "the node's addresses cannot be read: %s", strerror(error));
    else
        watch->changed(watch->arg);
}

struct address_watch *address_watch_new(uv_loop_t *loop, void (*changed)(void *arg), void *arg)
{
    struct address_watch *watch = xcalloc(1, sizeof(*watch));
    watch->changed = changed;
    watch->arg = arg;
    watch->fd =
        privilege_open_netlink(NULL, NETLINK_ROUTE, RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR);
    int error = watch->fd < 0 ? errno : 0;
    if (!error)
        error = read_all(watch);
    if (!error)
        error = -uv_poll_init(loop, &watch->handle, watch->fd);
    if (!error) {
        watch->handle.data = watch;
        uv_poll_start(&watch->handle, UV_READABLE, on_event);
        return watch;
    }
    if (watch->fd >= 0)
        close(watch->fd);
    free(watch->held);
    free(watch);
    errno = error;
    return NULL;
}

static void free_watch(uv_handle_t *handle)
{
    struct address_watch *watch = handle->data;
    close(watch->fd);
    free(watch->held);
    free(watch);
}

void address_watch_free(struct address_watch *watch)
{
    if (!watch)
        return;
    uv_poll_stop(&watch->handle);
    uv_close((uv_handle_t *)&watch->handle, free_watch);
}
