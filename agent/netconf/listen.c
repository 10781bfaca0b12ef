/*
 * The addresses at which NETCONF is served.
 *
 * Changed on the core thread; the acceptor's thread looks listeners up by their numbers, which are
 * never used twice, so that what epoll says of a closed one harms nobody.
 */
#include <errno.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "agent/netconf/internal.h"
#include "base/ip_address.h"
#include "base/log.h"
#include "base/path_name.h"
#include "base/string_match.h"
#include "base/timer.h"
#include "privilege/privilege.h"

/* How often an address that cannot be had is tried again. */
#define RETRY_MS 5000

/* A listener. */
struct listener {
    char *path; /* Of its list instance in the configuration. */
    char *address;
    uint16_t port;
    int socket; /* -1: it cannot be had. */
    int reason; /* Why, as errno. */
    uint64_t number;
};

/* Some listeners. */
struct listener_set {
    struct listener *all;
    size_t count;
};

struct listeners {
    struct backend *backend;
    int epoll;
    uint64_t last_number;
    bool ssh_silent;
    uv_timer_t *timer;
    pthread_mutex_t lock; /* guards what follows */
    struct listener_set set;
};

/* A bound socket, or -1 with errno. "::" is for IPv6 alone: "0.0.0.0" can be had beside it. */
static int bind_socket(const struct listener *listener)
{
    union socket_address address;
    socket_address_parse(listener->address, listener->port, &address);
    int on = 1;
    int descriptor =
        socket(address.any.sa_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_TCP);
    if (descriptor < 0)
        return -1;
    setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
    if (address.any.sa_family == AF_INET6)
        setsockopt(descriptor, IPPROTO_IPV6, IPV6_V6ONLY, &on, sizeof(on));
    if (!privilege_bind(descriptor, &address.any, socket_address_size(&address)))
        return descriptor;
    int reason = errno;
    close(descriptor);
    errno = reason;
    return -1;
}

/*
 * An idle client that is dead is noticed after two minutes, and its locks become free. noria-ssh
 * keeps the same limit while data are in flight.
 */
static void set_keepalive(int descriptor)
{
    int on = 1, idle = 60, interval = 15, probes = 4;
    setsockopt(descriptor, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof(on));
    setsockopt(descriptor, IPPROTO_TCP, TCP_KEEPIDLE, &idle, sizeof(idle));
    setsockopt(descriptor, IPPROTO_TCP, TCP_KEEPINTVL, &interval, sizeof(interval));
    setsockopt(descriptor, IPPROTO_TCP, TCP_KEEPCNT, &probes, sizeof(probes));
    setsockopt(descriptor, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
}

static bool is_missing(const struct listener *listener)
{
    return listener->socket < 0 && !ip_is_needless_wildcard(listener->address, listener->reason);
}

static bool open_listener(struct listeners *listeners, struct listener *listener)
{
    listener->number = ++listeners->last_number;
    struct epoll_event event = {.events = EPOLLIN, .data.u64 = listener->number};
    listener->socket = bind_socket(listener);
    if (listener->socket >= 0) {
        set_keepalive(listener->socket);
        if (!listen(listener->socket, 64) &&
            !epoll_ctl(listeners->epoll, EPOLL_CTL_ADD, listener->socket, &event)) {
            log_info(AREA_NETCONF, "listening on %s port %u", listener->address, listener->port);
            return true;
        }
    }
    listener->reason = errno;
    if (listener->socket >= 0)
        close(listener->socket);
    listener->socket = -1;
    return false;
}

static void close_listener(struct listener *listener)
{
    if (listener->socket < 0)
        return;
    close(listener->socket);
    listener->socket = -1;
    log_info(AREA_NETCONF, "no longer listening on %s port %u", listener->address, listener->port);
}

static void free_set(struct listener_set *set)
{
    for (size_t i = 0; i < set->count; i++) {
        close_listener(&set->all[i]);
        free(set->all[i].path);
        free(set->all[i].address);
    }
    free(set->all);
    *set = (struct listener_set){0};
}

/* The listeners that a snapshot asks for, none of them open. */
static struct listener_set read_set(const struct listeners *listeners,
                                    const struct snapshot *snapshot)
{
    const struct entry_list list =
        lookup_list(listeners->backend->schema, snapshot, "/noria-agent:netconf-server/listen");
    struct listener_set set = {xcalloc(list.count, sizeof(*set.all)), list.count};
    for (size_t i = 0; i < list.count; i++) {
        const struct entry *entry = list.entries[i];
        set.all[i] = (struct listener){.path = xformat("%s%s", entry->unit->path, entry->key),
                                       .address = xstrdup(leaf_value(entry->node, "address")),
                                       .port = (uint16_t)leaf_number_or(entry->node, "port", 830),
                                       .socket = -1};
    }
    return set;
}

static bool same_place(const struct listener *a, const struct listener *b)
{
    return a->port == b->port && !strcmp(a->address, b->address);
}

static struct listener *find_place(const struct listener_set *set, const struct listener *wanted)
{
    for (size_t i = 0; i < set->count; i++)
        if (same_place(&set->all[i], wanted))
            return &set->all[i];
    return NULL;
}

/* What an operator may do about an errno of listening, to follow "Cannot listen on ...". */
static const char *advice(int reason)
{
    switch (reason) {
    case EADDRNOTAVAIL:
        return "it is no address of this machine: name one that it has";
    case EADDRINUSE:
        return "another program listens there: stop it, or name another port";
    case EACCES:
        return "ports below 1024 need CAP_NET_BIND_SERVICE: run noriad as root, or name another "
               "port";
    default:
        return strerrordesc_np(reason);
    }
}

static enum outcome say_why(const struct listener *listener, int reason, struct error *err)
{
    AUTO_FREE char *path = xformat("%s/address", listener->path);
    if (reason == EADDRNOTAVAIL || reason == EADDRINUSE)
        return refuse(err, reason == EADDRINUSE ? TAG_IN_USE : TAG_INVALID_VALUE, path,
                      "Cannot listen on %s port %u: %s.", listener->address, listener->port,
                      advice(reason));
    return fail(err, TAG_OPERATION_FAILED, path, "Cannot listen on %s port %u: %s.",
                listener->address, listener->port, advice(reason));
}

/* Say how things are, and try again later what is not as it should be. */
static void report(struct listeners *listeners)
{
    const struct listener *missing = NULL;
    for (size_t i = 0; i < listeners->set.count && !missing; i++)
        if (is_missing(&listeners->set.all[i]))
            missing = &listeners->set.all[i];
    if (missing) {
        backend_report_down(listeners->backend,
                            "Cannot listen on %s port %u: %s. It is tried again.", missing->address,
                            missing->port, advice(missing->reason));
        return;
    }
    uv_timer_stop(listeners->timer);
    if (listeners->ssh_silent && listeners->set.count)
        backend_report_down(listeners->backend, "noria-ssh hangs or cannot start, so no client can "
                                                "log in by SSH. The agent starts it again.");
    else
        backend_report_up(listeners->backend);
}

void listeners_set_ssh_silent(struct listeners *listeners, bool silent)
{
    listeners->ssh_silent = silent;
    report(listeners);
}

static void retry(uv_timer_t *timer)
{
    struct listeners *listeners = timer->data;
    pthread_mutex_lock(&listeners->lock);
    for (size_t i = 0; i < listeners->set.count; i++)
        if (listeners->set.all[i].socket < 0)
            open_listener(listeners, &listeners->set.all[i]);
    pthread_mutex_unlock(&listeners->lock);
    report(listeners);
}

/*
 * Go over to another set: what stays keeps its socket, the rest is closed first, so that a wildcard
 * and a single address can take each other's place. Returns a listener that could not be opened.
 */
static struct listener *go_over(struct listeners *listeners, const struct snapshot *snapshot)
{
    const struct listener_set wanted = read_set(listeners, snapshot);
    struct listener *missing = NULL;
    pthread_mutex_lock(&listeners->lock);
    struct listener_set before = listeners->set;
    for (size_t i = 0; i < wanted.count; i++) {
        struct listener *there = find_place(&before, &wanted.all[i]);
        if (there && there->socket >= 0) {
            wanted.all[i].socket = there->socket;
            wanted.all[i].number = there->number;
            there->socket = -1;
        }
    }
    listeners->set = wanted;
    for (size_t i = 0; i < before.count; i++)
        close_listener(&before.all[i]);
    for (size_t i = 0; i < listeners->set.count; i++) {
        struct listener *listener = &listeners->set.all[i];
        if (listener->socket >= 0 || open_listener(listeners, listener))
            continue;
        /* One that could not be had before is no reason to refuse the change of others. */
        if (is_missing(listener) && !find_place(&before, listener))
            missing = missing ? missing : listener;
    }
    pthread_mutex_unlock(&listeners->lock);
    free_set(&before);
    uv_timer_start(listeners->timer, retry, RETRY_MS, RETRY_MS);
    return missing;
}

enum outcome listeners_new(struct backend *backend, const struct snapshot *running,
                           struct listeners **made, struct error *err)
{
    const int epoll = epoll_create1(EPOLL_CLOEXEC);
    if (epoll < 0)
        return fail(err, TAG_RESOURCE_DENIED, NULL, "Cannot wait for connections: %s.",
                    strerror(errno));
    struct listeners *listeners = xcalloc(1, sizeof(*listeners));
    listeners->backend = backend;
    listeners->last_number = 15; /* those below are the acceptor's own */
    listeners->epoll = epoll;
    pthread_mutex_init(&listeners->lock, NULL);
    listeners->timer = timer_new(backend->loop, listeners);
    *made = listeners;
    go_over(listeners, running);
    report(listeners);
    return DONE;
}

/* Whether an address that is taken is so by a listener of ours, which will be gone by then. */
static bool is_our_port(const struct listeners *listeners, const struct listener *wanted)
{
    for (size_t i = 0; i < listeners->set.count; i++)
        if (listeners->set.all[i].port == wanted->port && listeners->set.all[i].socket >= 0)
            return true;
    return false;
}

/* Whether a listener has all addresses of another one's family, on the same port. */
static bool covers(const struct listener *all, const struct listener *one)
{
    return all != one && all->port == one->port &&
           !strcmp(all->address, strchr(one->address, ':') ? "::" : "0.0.0.0");
}

/* A new listener must not take the place of another entry of the agent itself. */
static enum outcome check_overlap(const struct listener_set *set, const struct listener *added,
                                  struct error *err)
{
    for (size_t i = 0; i < set->count; i++) {
        const struct listener *all = covers(added, &set->all[i]) ? added : &set->all[i];
        const struct listener *one = all == added ? &set->all[i] : added;
        if (!covers(all, one))
            continue;
        AUTO_FREE char *wide = path_name(all->path, false);
        AUTO_FREE char *narrow = path_name(one->path, false);
        return refuse(err, TAG_IN_USE, added->path,
                      "listen %s (%s) overlaps listen %s (%s) on port %u. Run: noria delete "
                      "netconf-server listen '%s'",
                      wide, all->address, narrow, one->address, one->port, narrow);
    }
    return DONE;
}

enum outcome listeners_check(struct listeners *listeners, const struct snapshot *after,
                             struct error *err)
{
    struct listener_set wanted = read_set(listeners, after);
    enum outcome outcome = DONE;
    for (size_t i = 0; i < wanted.count && outcome == DONE; i++) {
        if (find_place(&listeners->set, &wanted.all[i]))
            continue;
        if ((outcome = check_overlap(&wanted, &wanted.all[i], err)) != DONE)
            break;
        int trial = bind_socket(&wanted.all[i]);
        if (trial >= 0)
            close(trial);
        else if (errno == EADDRINUSE ? !is_our_port(listeners, &wanted.all[i])
                                     : !ip_is_needless_wildcard(wanted.all[i].address, errno))
            outcome = say_why(&wanted.all[i], errno, err);
    }
    free_set(&wanted);
    return outcome;
}

enum outcome listeners_become(struct listeners *listeners, const struct snapshot *snapshot,
                              struct error *err)
{
    enum outcome outcome = DONE;
    struct listener *missing = go_over(listeners, snapshot);
    if (missing && err) {
        say_why(missing, missing->reason, err);
        err->outcome = outcome = FAILED;
    }
    report(listeners);
    return outcome;
}

void listeners_free(struct listeners *listeners)
{
    free_set(&listeners->set);
    close(listeners->epoll);
    pthread_mutex_destroy(&listeners->lock);
    timer_free(listeners->timer);
    free(listeners);
}

/* The acceptor's side. */

bool listeners_find(struct listeners *listeners, char *address, size_t size, uint16_t *port)
{
    const char *any = strchr(address, ':') ? "::" : "0.0.0.0";
    const struct listener *exact = NULL, *other = NULL;
    pthread_mutex_lock(&listeners->lock);
    for (size_t i = 0; i < listeners->set.count && !exact; i++) {
        const struct listener *listener = &listeners->set.all[i];
        const char *own = listener->address;
        if (listener->socket < 0)
            continue;
        if (!strcmp(own, address) || !strcmp(own, any))
            exact = listener;
        else if (!starts_with(own, "127.") && !starts_with(own, "::") &&
                 strcmp(own, "0.0.0.0") != 0)
            other = listener;
    }
    if (!exact && other)
        snprintf(address, size, "%s", other->address);
    if (exact || other)
        *port = exact ? exact->port : other->port;
    pthread_mutex_unlock(&listeners->lock);
    return exact || other;
}

int listeners_descriptor(struct listeners *listeners)
{
    return listeners->epoll;
}

int listeners_accept(struct listeners *listeners, uint64_t number, char **host)
{
    union socket_address address;
    socklen_t length = sizeof(address);
    char name[INET6_ADDRSTRLEN];
    int from = -1;
    pthread_mutex_lock(&listeners->lock);
    for (size_t i = 0; i < listeners->set.count; i++)
        if (listeners->set.all[i].number == number)
            from = listeners->set.all[i].socket;
    int socket = from < 0 ? -1 : accept4(from, &address.any, &length, SOCK_CLOEXEC);
    int reason = from < 0 ? EAGAIN : errno;
    pthread_mutex_unlock(&listeners->lock);
    if (socket < 0) {
        errno = reason;
        return -1;
    }
    *host = xstrdup(ip_text(ip_of_socket(&address.any), name));
    return socket;
}
