#include "backends/health/addresses.h"

#include <errno.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "agent/datastore/entry.h"
#include "backends/health/io/area.h"
#include "base/array.h"
#include "privilege/privilege.h"

#define BUFFER_SIZE 32768

/* An address as it is ordered: its family first, then its octets in network order. */
struct held {
    unsigned char octets[17];
};

struct address_watch {
    int fd;
    uv_poll_t handle;
    void (*changed)(void *arg);
    void *arg;
    struct held *held; /* in order; owned */
    size_t count, room;
};

static void key_of(int family, const void *address, unsigned char octets[17])
{
    memset(octets, 0, 17);
    octets[0] = family == AF_INET6;
    memcpy(octets + 1, address, family == AF_INET6 ? 16 : 4);
}

static const void *octets_of(const union check_address *address)
{
    return address->any.sa_family == AF_INET6 ? (const void *)&address->v6.sin6_addr
                                              : &address->v4.sin_addr;
}

/* Where the first one is that is not before a key. */
static size_t place_of(const struct address_watch *watch, const unsigned char octets[17])
{
    size_t low = 0, high = watch->count;
    while (low < high) {
        size_t middle = (low + high) / 2;
        if (memcmp(watch->held[middle].octets, octets, 17) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

bool address_watch_has(const struct address_watch *watch, const struct address_range *range)
{
    unsigned char first[17], last[17];
    key_of(range->first.any.sa_family, octets_of(&range->first), first);
    key_of(range->last.any.sa_family, octets_of(&range->last), last);
    size_t place = place_of(watch, first);
    return place < watch->count && memcmp(watch->held[place].octets, last, 17) <= 0;
}

bool address_range_has(const struct address_range *range, const union check_address *address)
{
    unsigned char first[17], last[17], key[17];
    key_of(range->first.any.sa_family, octets_of(&range->first), first);
    key_of(range->last.any.sa_family, octets_of(&range->last), last);
    key_of(address->any.sa_family, octets_of(address), key);
    return memcmp(first, key, 17) <= 0 && memcmp(key, last, 17) <= 0;
}

struct address_range address_range_of_prefix(const union check_address *address, unsigned length)
{
    struct address_range range = {*address, *address};
    bool v6 = address->any.sa_family == AF_INET6;
    unsigned char *first =
        v6 ? range.first.v6.sin6_addr.s6_addr : (unsigned char *)&range.first.v4.sin_addr;
    unsigned char *last =
        v6 ? range.last.v6.sin6_addr.s6_addr : (unsigned char *)&range.last.v4.sin_addr;
    for (unsigned bit = length; bit < (v6 ? 128 : 32); bit++) {
        unsigned char mask = (unsigned char)(0x80 >> bit % 8);
        first[bit / 8] &= (unsigned char)~mask;
        last[bit / 8] |= mask;
    }
    return range;
}

bool address_range_of_service(const struct lyd_node *service, struct address_range *range)
{
    const char *address = leaf_value(service, "address");
    union check_address first;
    if (!address || !check_address_parse(address, 0, &first))
        return false;
    const char *last = leaf_value(service, "last-address");
    const char *length = leaf_value(service, "prefix-length");
    *range = length ? address_range_of_prefix(&first, (unsigned)strtoul(length, NULL, 10))
                    : (struct address_range){first, first};
    if (last)
        check_address_parse(last, 0, &range->last);
    return true;
}

/* @return false for want of memory. */
static bool add(struct address_watch *watch, const unsigned char octets[17])
{
    size_t place = place_of(watch, octets);
    if (place < watch->count && !memcmp(watch->held[place].octets, octets, 17))
        return true; /* it is on several interfaces */
    if (!array_grow(&watch->held, watch->count, &watch->room, sizeof(*watch->held)))
        return false;
    memmove(watch->held + place + 1, watch->held + place,
            (watch->count++ - place) * sizeof(*watch->held));
    memcpy(watch->held[place].octets, octets, 17);
    return true;
}

/* The address that a message is about. @return Whether there is one. */
static bool address_of(const struct nlmsghdr *message, unsigned char octets[17])
{
    const struct ifaddrmsg *about = NLMSG_DATA(message);
    ssize_t left = IFA_PAYLOAD(message);
    const void *found = NULL;
    if (about->ifa_family != AF_INET && about->ifa_family != AF_INET6)
        return false;
    /* Of a point-to-point link, IFA_LOCAL is ours and IFA_ADDRESS the other end's. */
    for (const struct rtattr *at = IFA_RTA(about); RTA_OK(at, left); at = RTA_NEXT(at, left))
        if (RTA_PAYLOAD(at) >= (about->ifa_family == AF_INET6 ? 16 : 4) &&
            (at->rta_type == IFA_LOCAL || (at->rta_type == IFA_ADDRESS && !found)))
            found = RTA_DATA(at);
    if (found)
        key_of(about->ifa_family, found, octets);
    return found;
}

/* Take in what one datagram holds, in a dump. @return Whether the dump goes on; else *error says
 * how it has ended. */
static bool take_in(struct address_watch *watch, const char *buffer, size_t size, int *error)
{
    ssize_t left = size;
    for (const struct nlmsghdr *at = (const void *)buffer; NLMSG_OK(at, left);
         at = NLMSG_NEXT(at, left)) {
        unsigned char octets[17];
        *error = 0;
        if (at->nlmsg_type == NLMSG_DONE)
            return false;
        if (at->nlmsg_type == NLMSG_ERROR)
            *error = -((const struct nlmsgerr *)NLMSG_DATA(at))->error;
        else if (at->nlmsg_type == RTM_NEWADDR && address_of(at, octets) && !add(watch, octets))
            *error = ENOMEM;
        if (*error || at->nlmsg_type == NLMSG_ERROR)
            return false;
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
    char *buffer = malloc(BUFFER_SIZE);
    int fd = privilege_open_netlink(NULL, NETLINK_ROUTE, 0), error;
    if (!buffer || fd < 0 || send(fd, &request, sizeof(request), 0) < 0)
        error = buffer ? errno : ENOMEM;
    else
        error = read_dump(&next, fd, buffer);
    if (fd >= 0)
        close(fd);
    free(buffer);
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
    struct address_watch *watch = calloc(1, sizeof(*watch));
    if (!watch)
        return NULL;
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
