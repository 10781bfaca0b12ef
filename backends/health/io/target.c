/*
 * Addresses and sockets of checks.
 */
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "agent/datastore/entry.h"
#include "backends/health/io/check.h"
#include "privilege/privilege.h"

const char *check_address_text(const union socket_address *address, char text[INET6_ADDRSTRLEN])
{
    return ip_text(ip_of_socket(&address->any), text);
}

const char *check_address_host(const union socket_address *address, char host[CHECK_HOST_SIZE])
{
    char text[INET6_ADDRSTRLEN];
    snprintf(host, CHECK_HOST_SIZE, address->any.sa_family == AF_INET6 ? "[%s]" : "%s",
             check_address_text(address, text));
    return host;
}

static int open_socket(const struct check_target *target, int family, int type, int protocol,
                       uint32_t mark)
{
    const struct privilege_socket wanted = {target->director, family, type,
                                            protocol,         mark,   target->interface};
    return privilege_open_socket(&wanted);
}

const union socket_address *check_destination(const struct check_target *target)
{
    return target->toward.any.sa_family != AF_UNSPEC ? &target->toward : &target->address;
}

/*
 * The source that the kernel takes for the destination: a connected socket has it, and nothing is
 * sent. The mark of a check by way of a virtual address is only for IPVS.
 */
static int choose_source(const struct check_target *target, union socket_address *source)
{
    const union socket_address *to = check_destination(target);
    uint16_t port = source->any.sa_family == AF_UNSPEC ? 0 : socket_address_port(source);
    socklen_t size = sizeof(*source);
    AUTO_CLOSE int fd = open_socket(target, to->any.sa_family, SOCK_DGRAM, 0,
                                    to == &target->toward ? 0 : target->mark);
    if (fd < 0)
        return -1;
    int failed =
        connect(fd, &to->any, socket_address_size(to)) || getsockname(fd, &source->any, &size);
    socket_address_set_port(source, port);
    return failed ? -1 : 0;
}

static bool is_any(const union socket_address *address)
{
    if (address->any.sa_family == AF_INET6)
        return IN6_IS_ADDR_UNSPECIFIED(&address->v6.sin6_addr);
    return address->any.sa_family == AF_UNSPEC || address->v4.sin_addr.s_addr == INADDR_ANY;
}

bool check_find_source(const struct check_target *target, union socket_address *source)
{
    *source = target->source;
    return !is_any(source) || !choose_source(target, source);
}

static int bind_socket(const struct check_target *target, int fd, int type)
{
    union socket_address source = target->source;
    int later = 1; /* else ports run out that many connections could share */
    if (target->toward.any.sa_family != AF_UNSPEC && is_any(&source) &&
        choose_source(target, &source))
        return -1;
    if (source.any.sa_family != AF_UNSPEC && type == SOCK_STREAM)
        setsockopt(fd, IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, &later, sizeof(later));
    return source.any.sa_family == AF_UNSPEC
               ? 0
               : privilege_bind(fd, &source.any, socket_address_size(&source));
}

bool check_address_same(const union socket_address *a, const union socket_address *b)
{
    if (a->any.sa_family != b->any.sa_family)
        return false;
    return a->any.sa_family == AF_INET6
               ? !memcmp(&a->v6.sin6_addr, &b->v6.sin6_addr, sizeof(a->v6.sin6_addr))
               : a->v4.sin_addr.s_addr == b->v4.sin_addr.s_addr;
}

/*
 * A connection usually ends as a client's does, because many servers log a reset. But TIME_WAIT
 * would block a fixed source port, and use up the ports toward a virtual address.
 */
static bool needs_reset(const struct check_target *target)
{
    return target->toward.any.sa_family != AF_UNSPEC || socket_address_port(&target->source);
}

void check_send_fin(const struct check_target *target, int fd)
{
    if (fd >= 0 && !socket_address_port(&target->source))
        shutdown(fd, SHUT_WR);
}

int check_socket(const struct check_target *target, int type, int protocol)
{
    int fd = open_socket(target, target->address.any.sa_family, type, protocol, target->mark);
    if (fd >= 0 && type == SOCK_STREAM && needs_reset(target))
        setsockopt(fd, SOL_SOCKET, SO_LINGER, &(struct linger){.l_onoff = 1},
                   sizeof(struct linger));
    if (fd < 0 || !bind_socket(target, fd, type))
        return fd;
    int error = errno;
    close(fd);
    errno = error;
    return -1;
}

enum outcome check_refuse(const struct lyd_node *config, const char *name, struct error *err,
                          const char *format, ...)
{
    va_list args;
    va_start(args, format);
    AUTO_FREE char *message = xvformat(format, args);
    va_end(args);
    AUTO_FREE char *base = allocated(lyd_path(config, LYD_PATH_STD, NULL, 0));
    AUTO_FREE char *path = xformat("%s/%s", base, name);
    return refuse(err, TAG_INVALID_VALUE, path, "%s", message);
}

enum outcome check_refuse_source(const struct lyd_node *config, const struct check_target *target,
                                 bool may_bind, struct error *err)
{
    bool bound = target->source.any.sa_family != AF_UNSPEC;
    const char *leaf = NULL;
    if (target->mark)
        leaf = "firewall-mark";
    else if (*target->interface)
        leaf = "bind-interface";
    else if (bound && socket_address_port(&target->source))
        leaf = "bind-port";
    else if (bound && !may_bind)
        leaf = "bind-address";
    if (!leaf)
        return DONE;
    /* The check may have it, or its real server. */
    const struct lyd_node *check = lyd_parent(config), *own = child_node(check, leaf);
    AUTO_FREE char *path = lyd_path(own ? own : check, LYD_PATH_STD, NULL, 0);
    return refuse(err, TAG_INVALID_VALUE, path,
                  "%s cannot be set of a check %s, whose library opens its own connection.", leaf,
                  config->schema->name);
}
