#include "backends/health/io/return_path.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "privilege/privilege.h"

/* A route query for an address, and the kernel's reply. */
struct route {
    struct in_addr address;
    /*
     * The query's flags. With RTM_F_FIB_MATCH, the kernel returns the routing table entry that
     * matches the address, instead of the resolved route.
     */
    unsigned flags;
    unsigned char type;
    struct ifreq interface; /* Receives the name of the route's interface. */
};

/*
 * Parse the kernel's reply to a route query. `fd` is the netlink socket; it is used to look up the
 * interface's name in the right network namespace.
 */
static bool read_route(int fd, const struct nlmsghdr *message, ssize_t size, struct route *route)
{
    if (size < (ssize_t)NLMSG_LENGTH(sizeof(struct rtmsg)) || message->nlmsg_type != RTM_NEWROUTE ||
        message->nlmsg_len > (size_t)size)
        return false;
    const struct rtmsg *head = NLMSG_DATA(message);
    int left = (int)RTM_PAYLOAD(message);
    for (const struct rtattr *at = RTM_RTA(head); RTA_OK(at, left); at = RTA_NEXT(at, left))
        if (at->rta_type == RTA_OIF && RTA_PAYLOAD(at) >= sizeof(int))
            memcpy(&route->interface.ifr_ifindex, RTA_DATA(at), sizeof(int));
    route->type = head->rtm_type;
    return !ioctl(fd, SIOCGIFNAME, &route->interface);
}

static bool find_route(int fd, struct route *route)
{
    struct {
        struct nlmsghdr head;
        struct rtmsg route;
        struct rtattr attribute;
        struct in_addr address;
    } question = {
        .head = {.nlmsg_len = sizeof(question),
                 .nlmsg_type = RTM_GETROUTE,
                 .nlmsg_flags = NLM_F_REQUEST},
        .route = {.rtm_family = AF_INET, .rtm_dst_len = 32, .rtm_flags = route->flags},
        .attribute = {.rta_len = RTA_LENGTH(sizeof(struct in_addr)), .rta_type = RTA_DST},
        .address = route->address,
    };
    union {
        struct nlmsghdr head;
        char room[4096];
    } answer;
    /* No need to wait: the kernel replies during send(), or not at all. */
    ssize_t size = send(fd, &question, sizeof(question), 0) == sizeof(question)
                       ? recv(fd, &answer, sizeof(answer), MSG_DONTWAIT)
                       : -1;
    return read_route(fd, &answer.head, size, route);
}

/* The sysctls accept_local and rp_filter, for "all" and for one interface. */
struct settings {
    int all_local, own_local, all_filter, own_filter;
};

/* Read the sysctls of an interface. A value that cannot be read is 0. */
static struct settings read_settings(const char *namespace, const char *interface)
{
    const struct privilege_sysctl sysctls[4] = {
        {.name = "conf/%s/accept_local", .interface = "all"},
        {.name = "conf/%s/accept_local", .interface = interface},
        {.name = "conf/%s/rp_filter", .interface = "all"},
        {.name = "conf/%s/rp_filter", .interface = interface}};
    int fds[4], values[4] = {0};
    if (privilege_open_sysctls(namespace, sysctls, 4, fds))
        return (struct settings){0};
    for (size_t i = 0; i < 4; i++) {
        char text[16] = "";
        if (fds[i] < 0)
            continue;
        if (read(fds[i], text, sizeof(text) - 1) > 0)
            values[i] = atoi(text);
        close(fds[i]);
    }
    return (struct settings){values[0], values[1], values[2], values[3]};
}

/*
 * Return whether accept_local or rp_filter makes the kernel drop the replies to a check. If so,
 * write the sysctl command that fixes it to `why`.
 */
static bool judge(const struct route *back, const struct route *there, const char *namespace,
                  char why[CHECK_ERROR_SIZE])
{
    const char *interface = there->interface.ifr_name;
    struct settings held = read_settings(namespace, interface);
    char name[IFNAMSIZ]; /* sysctl(8) writes the dot of eth0.7 as a slash */
    memcpy(name, interface, sizeof(name));
    for (char *dot; (dot = strchr(name, '.'));)
        *dot = '/';
    if (back->type == RTN_LOCAL && !held.all_local && !held.own_local) {
        snprintf(why, CHECK_ERROR_SIZE,
                 "answers from this node's own virtual address are dropped: run "
                 "'sysctl -w net.ipv4.conf.%s.accept_local=1'",
                 name);
        return true;
    }
    if ((held.all_filter > held.own_filter ? held.all_filter : held.own_filter) != 1 ||
        !strcmp(back->interface.ifr_name, interface))
        return false;
    snprintf(why, CHECK_ERROR_SIZE,
             "answers from the virtual address on %s are dropped: run "
             "'sysctl -w net.ipv4.conf.%s.rp_filter=2'",
             back->interface.ifr_name, name);
    return true;
}

bool return_path_is_shut(const struct check_target *target, char why[CHECK_ERROR_SIZE])
{
    struct route back = {.address = target->address.v4.sin_addr, .flags = RTM_F_FIB_MATCH};
    struct route there = {.address = target->toward.v4.sin_addr};
    if (target->address.any.sa_family != AF_INET || target->toward.any.sa_family != AF_INET)
        return false;
    AUTO_CLOSE int fd = privilege_open_netlink(target->director, NETLINK_ROUTE, 0);
    return fd >= 0 && find_route(fd, &back) && find_route(fd, &there) &&
           judge(&back, &there, target->director, why);
}
