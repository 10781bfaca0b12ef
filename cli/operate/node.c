/*
 * Inspect the local node's addresses, routes and kernel settings directly, without the agent.
 */
#include "cli/operate/node.h"

#include <errno.h>
#include <fcntl.h>
#include <ifaddrs.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <netdb.h>
#include <netinet/in.h>
#include <poll.h>
#include <sched.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/address_link.h"
#include "base/cleanup.h"
#include "base/ip_address.h"
#include "base/milliseconds.h"

/* The maximum number of connections that are tried in parallel. */
#define AT_ONCE 256

int node_enter(const char *namespace)
{
    char path[512];
    snprintf(path, sizeof(path), "%s%s", strchr(namespace, '/') ? "" : "/run/netns/", namespace);
    AUTO_CLOSE const int fd = open(path, O_RDONLY | O_CLOEXEC);
    return fd < 0 || setns(fd, CLONE_NEWNET) ? errno : 0;
}

/*
 * Convert an address and a port to a socket address. Only numeric forms are accepted, so DNS is
 * never queried.
 */
static struct addrinfo *resolve(const char *address, const char *port)
{
    const struct addrinfo hints = {.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV,
                                   .ai_socktype = SOCK_STREAM};
    struct addrinfo *found = NULL;
    return getaddrinfo(address, port, &hints, &found) ? NULL : found;
}

/*
 * Return whether the kernel has a local route for an address. bind(2) is no test for that: with
 * ip_nonlocal_bind, which directors often set, it accepts any address.
 */
static bool has_local_route(const struct sockaddr *address)
{
    const size_t size = address->sa_family == AF_INET ? 4 : 16;
    struct {
        struct nlmsghdr head;
        struct rtmsg route;
        struct rtattr destination;
        uint8_t octets[16];
    } message = {.head = {.nlmsg_len = NLMSG_LENGTH(sizeof(struct rtmsg)) + RTA_LENGTH(size),
                          .nlmsg_type = RTM_GETROUTE,
                          .nlmsg_flags = NLM_F_REQUEST},
                 .route = {.rtm_family = address->sa_family, .rtm_dst_len = 8 * size},
                 .destination = {.rta_len = RTA_LENGTH(size), .rta_type = RTA_DST}};
    memcpy(message.octets, ip_of_socket(address).octets, size);
    AUTO_CLOSE const int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
    /* The kernel replies at once, so recv() need not block. Only the start of the reply is read. */
    const bool answered = fd >= 0 && send(fd, &message, message.head.nlmsg_len, 0) > 0 &&
                          recv(fd, &message, sizeof(message), MSG_DONTWAIT) > 0;
    return answered && message.head.nlmsg_type == RTM_NEWROUTE &&
           message.route.rtm_type == RTN_LOCAL;
}

static void name_interface(const struct ifaddrs *own, char interface[NODE_INTERFACE_SIZE])
{
    address_link_name(socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE), own, interface);
}

/* The list between node_keep_addresses() and node_forget_addresses(), or NULL. */
static struct ifaddrs *kept;

/* Return the node's addresses, or NULL. The caller gives them to release_addresses(). */
static struct ifaddrs *read_addresses(void)
{
    struct ifaddrs *all = kept;
    return all || !getifaddrs(&all) ? all : NULL;
}

static void release_addresses(struct ifaddrs *all)
{
    if (all != kept)
        freeifaddrs(all);
}

void node_keep_addresses(void)
{
    kept = read_addresses();
}

void node_forget_addresses(void)
{
    freeifaddrs(kept);
    kept = NULL;
}

bool node_has_address(const char *address, char interface[NODE_INTERFACE_SIZE])
{
    struct addrinfo *wanted = resolve(address, "0");
    *interface = '\0';
    if (!wanted)
        return false;
    struct ifaddrs *all = read_addresses();
    for (const struct ifaddrs *at = all; at && (!*interface || !strcmp(interface, "lo"));
         at = at->ifa_next)
        if (ip_equal(ip_of_socket(at->ifa_addr), ip_of_socket(wanted->ai_addr)))
            name_interface(at, interface);
    bool has = *interface || has_local_route(wanted->ai_addr);
    release_addresses(all);
    freeaddrinfo(wanted);
    return has;
}

static bool is_in_subnet(const struct ifaddrs *own, const struct sockaddr *address)
{
    if (!own->ifa_addr || !own->ifa_netmask || own->ifa_addr->sa_family != address->sa_family)
        return false;
    const struct ip_address base = ip_of_socket(own->ifa_addr), wanted = ip_of_socket(address);
    const struct ip_address mask = ip_of_socket(own->ifa_netmask);
    for (size_t i = 0; i < sizeof(mask.octets); i++)
        if ((base.octets[i] ^ wanted.octets[i]) & mask.octets[i])
            return false;
    return true;
}

bool node_subnet_interface(const char *address, char interface[NODE_INTERFACE_SIZE])
{
    struct addrinfo *wanted = resolve(address, "0");
    struct ifaddrs *all = wanted ? read_addresses() : NULL;
    *interface = '\0';
    for (const struct ifaddrs *at = all; at && !*interface; at = at->ifa_next)
        if (is_in_subnet(at, wanted->ai_addr))
            name_interface(at, interface);
    release_addresses(all);
    if (wanted)
        freeaddrinfo(wanted);
    return *interface;
}

/*
 * Connecting a UDP socket makes the kernel choose a route and a source address, but sends no
 * packet.
 */
bool node_route_source(const char *address, char source[NODE_ADDRESS_SIZE])
{
    struct addrinfo *wanted = resolve(address, "9");
    struct sockaddr_storage own;
    socklen_t length = sizeof(own);
    AUTO_CLOSE const int fd = wanted ? socket(wanted->ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0) : -1;
    const bool found = fd >= 0 && !connect(fd, wanted->ai_addr, wanted->ai_addrlen) &&
                       !getsockname(fd, (struct sockaddr *)&own, &length) &&
                       !getnameinfo((struct sockaddr *)&own, length, source, NODE_ADDRESS_SIZE,
                                    NULL, 0, NI_NUMERICHOST);
    if (wanted)
        freeaddrinfo(wanted);
    return found;
}

bool node_route_interface(const char *address, char interface[NODE_INTERFACE_SIZE])
{
    char source[NODE_ADDRESS_SIZE];
    return node_route_source(address, source) && node_has_address(source, interface) && *interface;
}

bool node_default_interface(char interface[NODE_INTERFACE_SIZE])
{
    char line[512];
    unsigned long destination, gateway, flags, count, use, metric, mask;
    AUTO_FCLOSE FILE *routes = fopen("/proc/self/net/route", "re");
    *interface = '\0';
    while (routes && !*interface && fgets(line, sizeof(line), routes))
        if (sscanf(line, "%63s %lx %lx %lx %lu %lu %lu %lx", interface, &destination, &gateway,
                   &flags, &count, &use, &metric, &mask) != 8 ||
            destination || mask)
            *interface = '\0';
    return *interface;
}

int node_setting(const char *format, ...)
{
    char path[256] = "/proc/sys/net/", text[32] = "";
    size_t length = strlen(path);
    va_list args;
    va_start(args, format);
    vsnprintf(path + length, sizeof(path) - length, format, args);
    va_end(args);
    AUTO_FCLOSE FILE *file = fopen(path, "re");
    return file && fgets(text, sizeof(text), file) ? (int)strtol(text, NULL, 10) : -1;
}

static void begin(struct node_peer *peer)
{
    struct addrinfo *to = resolve(peer->address, peer->port);
    peer->fd = to ? socket(to->ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0) : -1;
    peer->error = !to ? EINVAL : peer->fd < 0 ? errno : ETIMEDOUT;
    if (peer->fd >= 0 && connect(peer->fd, to->ai_addr, to->ai_addrlen) && errno != EINPROGRESS)
        peer->error = errno;
    else if (peer->fd >= 0)
        peer->error = EINPROGRESS;
    freeaddrinfo(to);
}

/*
 * Collect the results of the connection attempts until all are done or limit_ms has passed, and
 * then close the sockets.
 */
static void finish(struct node_peer *peers, size_t count, unsigned limit_ms)
{
    struct pollfd ready[AT_ONCE];
    const int64_t since = milliseconds_now();
    unsigned took = 0;
    size_t waiting = 1;
    while (waiting && (took = (unsigned)(milliseconds_now() - since)) < limit_ms) {
        waiting = 0;
        for (size_t i = 0; i < count; i++) {
            bool waits = peers[i].error == EINPROGRESS;
            ready[i] = (struct pollfd){.fd = waits ? peers[i].fd : -1, .events = POLLOUT};
            waiting += waits;
        }
        if (!waiting || poll(ready, count, (int)(limit_ms - took)) <= 0)
            continue;
        for (size_t i = 0; i < count; i++) {
            socklen_t size = sizeof(peers[i].error);
            if (ready[i].fd < 0 || !ready[i].revents)
                continue;
            getsockopt(peers[i].fd, SOL_SOCKET, SO_ERROR, &peers[i].error, &size);
            peers[i].took_ms = (unsigned)(milliseconds_now() - since);
        }
    }
    for (size_t i = 0; i < count; i++) {
        if (peers[i].error == EINPROGRESS)
            peers[i].error = ETIMEDOUT;
        if (peers[i].fd >= 0)
            close(peers[i].fd);
    }
}

void node_connect(struct node_peer *peers, size_t count, unsigned limit_ms)
{
    for (size_t at = 0; at < count; at += AT_ONCE) {
        size_t part = count - at < AT_ONCE ? count - at : AT_ONCE;
        for (size_t i = 0; i < part; i++)
            begin(&peers[at + i]);
        finish(peers + at, part, limit_ms);
    }
}
