#include "agent/snmp/listener.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/ip_address.h"
#include "base/log.h"
#include "privilege/privilege.h"

/* Milliseconds of silence after which a connection makes room for another one. */
#define SILENCE 10000

/* Connections that the kernel holds until they are accepted. */
#define BACKLOG 128

/* --- connections --- */

static void forget_connection(struct snmp_listeners *listeners, size_t i)
{
    snmp_child_close_socket(listeners->child, listeners->connections[i].number);
    close(listeners->connections[i].socket);
    listeners->connections[i] = listeners->connections[--listeners->connection_count];
    listeners->said = false;
}

/* @param listener Its number; 0: of all. */
static void end_connections(struct snmp_listeners *listeners, uint32_t listener)
{
    for (size_t i = listeners->connection_count; i-- > 0;) {
        if (listener && listeners->connections[i].listener != listener)
            continue;
        shutdown(listeners->connections[i].socket, SHUT_RDWR);
        forget_connection(listeners, i);
    }
}

/* @return Milliseconds since something came. */
static uint32_t silence_of(int socket)
{
    struct tcp_info info = {0};
    socklen_t length = sizeof(info);
    getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &length);
    return info.tcpi_last_data_recv;
}

static void make_room(struct snmp_listeners *listeners)
{
    size_t longest = 0;
    uint32_t most = 0;
    for (size_t i = 0; i < listeners->connection_count; i++) {
        uint32_t silence = silence_of(listeners->connections[i].socket);
        longest = silence > most ? i : longest;
        most = silence > most ? silence : most;
    }
    if (most < SILENCE)
        return;
    shutdown(listeners->connections[longest].socket, SHUT_RDWR);
    forget_connection(listeners, longest);
}

static void accept_one(struct snmp_listeners *listeners, const struct snmp_listener *listener)
{
    int socket = accept4(listener->socket, NULL, NULL, SOCK_CLOEXEC);
    if (socket < 0)
        return;
    if (listeners->connection_count == SNMP_CONNECTIONS_MAX) {
        close(socket);
        make_room(listeners);
        if (!listeners->said)
            log_warning(AREA_SNMP, "more than %d connections at once are turned away",
                        SNMP_CONNECTIONS_MAX);
        listeners->said = true;
        return;
    }
    uint32_t number = ++listeners->last_number;
    listeners->connections[listeners->connection_count++] =
        (struct snmp_connection){socket, number, listener->number};
    snmp_child_serve_socket(listeners->child, socket, number);
}

/* --- addresses --- */

static void close_at(struct snmp_listeners *listeners, size_t i)
{
    struct snmp_listener *listener = &listeners->open[i];
    log_info(AREA_SNMP, "no longer listening on %s", listener->spec);
    if (listener->type == SOCK_STREAM)
        end_connections(listeners, listener->number);
    else
        snmp_child_close_socket(listeners->child, listener->number);
    close(listener->socket);
    free(listener->spec);
    *listener = listeners->open[--listeners->count];
}

void snmp_listeners_close_others(struct snmp_listeners *listeners,
                                 const struct snmp_settings *settings)
{
    for (size_t i = listeners->count; i-- > 0;) {
        if (!snmp_settings_have(settings, listeners->open[i].spec))
            close_at(listeners, i);
    }
}

void snmp_listeners_close(struct snmp_listeners *listeners)
{
    snmp_listeners_close_others(listeners, NULL);
    free(listeners->open);
    listeners->open = NULL;
}

static enum outcome fail_address(const struct snmp_address *address, int number, struct error *err)
{
    if (number == EADDRINUSE)
        return fail(err, TAG_OPERATION_FAILED, address->path,
                    "another program listens on %s: stop it or name another address or port. "
                    "To keep snmpd, set snmp-agent mode agentx",
                    address->spec);
    return fail(err, TAG_OPERATION_FAILED, address->path, "cannot listen on %s: %s", address->spec,
                strerror(number));
}

/* An answer leaves from the address that was asked, so the kernel is to say which that was. */
static void set_options(int socket, const struct snmp_address *address)
{
    const int one = 1;
    bool v6 = address->socket.any.sa_family == AF_INET6;
    if (v6)
        setsockopt(socket, IPPROTO_IPV6, IPV6_V6ONLY, &one, sizeof(one));
    if (address->socktype == SOCK_STREAM)
        setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &one, sizeof(one));
    else if (v6)
        setsockopt(socket, IPPROTO_IPV6, IPV6_RECVPKTINFO, &one, sizeof(one));
    else
        setsockopt(socket, IPPROTO_IP, IP_PKTINFO, &one, sizeof(one));
}

/* @return -1 with errno. */
static int open_socket(const struct snmp_address *address)
{
    /* Who waits to be accepted may go again. */
    int flags = SOCK_CLOEXEC | (address->socktype == SOCK_STREAM ? SOCK_NONBLOCK : 0);
    int made = socket(address->socket.any.sa_family, address->socktype | flags, 0);
    if (made < 0)
        return -1;
    set_options(made, address);
    if (!privilege_bind(made, &address->socket.any, socket_address_size(&address->socket)) &&
        (address->socktype != SOCK_STREAM || !listen(made, BACKLOG)))
        return made;
    int number = errno;
    close(made);
    errno = number;
    return -1;
}

enum outcome snmp_listeners_open(struct snmp_listeners *listeners,
                                 const struct snmp_address *address, struct error *err)
{
    for (size_t i = 0; i < listeners->count; i++) {
        if (!strcmp(listeners->open[i].spec, address->spec))
            return DONE;
    }
    char host[INET6_ADDRSTRLEN];
    ip_text(ip_of_socket(&address->socket.any), host);
    const int socket = open_socket(address);
    if (socket < 0)
        return ip_is_needless_wildcard(host, errno) ? DONE : fail_address(address, errno, err);
    listeners->open =
        xreallocarray(listeners->open, listeners->count + 1, sizeof(*listeners->open));
    struct snmp_listener *made = &listeners->open[listeners->count++];
    *made = (struct snmp_listener){.spec = xstrdup(address->spec),
                                   .type = address->socktype,
                                   .socket = socket,
                                   .number = ++listeners->last_number};
    if (made->type == SOCK_DGRAM)
        snmp_child_serve_socket(listeners->child, made->socket, made->number);
    log_info(AREA_SNMP, "listening on %s", address->spec);
    return DONE;
}

void snmp_listeners_introduce(struct snmp_listeners *listeners)
{
    end_connections(listeners, 0);
    for (size_t i = 0; i < listeners->count; i++) {
        if (listeners->open[i].type == SOCK_DGRAM)
            snmp_child_serve_socket(listeners->child, listeners->open[i].socket,
                                    listeners->open[i].number);
    }
}

/* --- waiting --- */

size_t snmp_listeners_poll_count(const struct snmp_listeners *listeners)
{
    return listeners->count + listeners->connection_count;
}

/* Datagrams are none of the agent's. Of connections, only their end is looked for. */
void snmp_listeners_poll(const struct snmp_listeners *listeners, struct pollfd *polled)
{
    for (size_t i = 0; i < listeners->count; i++) {
        bool accepts = listeners->open[i].type == SOCK_STREAM;
        *polled++ =
            (struct pollfd){.fd = accepts ? listeners->open[i].socket : -1, .events = POLLIN};
    }
    for (size_t i = 0; i < listeners->connection_count; i++)
        *polled++ = (struct pollfd){.fd = listeners->connections[i].socket};
}

void snmp_listeners_look(struct snmp_listeners *listeners, const struct pollfd *polled)
{
    const struct pollfd *connections = polled + listeners->count;
    for (size_t i = listeners->connection_count; i-- > 0;) {
        if (connections[i].revents)
            forget_connection(listeners, i);
    }
    for (size_t i = 0; i < listeners->count; i++) {
        if (polled[i].revents)
            accept_one(listeners, &listeners->open[i]);
    }
}
