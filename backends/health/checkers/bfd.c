/*
 * BFD: a session to the real server's address is kept, and is the check's verdict (RFC 5880 to
 * 5883).
 *
 * Other than all else, the server is not asked when it is time: a change of the session's state
 * makes the check run. Packets to this node come in by one socket for each family and kind (one hop
 * or several), which is opened for the first session; each session has its own to send from, since
 * the port that it sends from is to be its own.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <inttypes.h>
#include <netinet/ip.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/queue.h>
#include <sys/random.h>
#include <sys/socket.h>

#include "agent/datastore/lookup.h"
#include "backends/health/checkers/checkers.h"
#include "backends/health/io/poller.h"
#include "backends/health/messages/bfd_session.h"
#include "base/ip_address.h"
#include "privilege/privilege.h"

#define PORT 3784          /* RFC 5881, 4 */
#define PORT_MULTIHOP 4784 /* RFC 5883, 5 */
#define SOURCE_PORT 49152  /* the first of those to send from (RFC 5881, 4) */
#define SOURCE_PORTS 16384
#define SOURCE_TRIES 32

struct neighbor;

/* Where packets come in. */
struct listener {
    struct health_watch watch; /* fd 0: it was not opened yet */
    struct bfd *bfd;
};

/* What all sessions share. */
struct bfd {
    struct health_poller *poller;
    uv_loop_t *loop;
    struct listener listeners[2][2]; /* by family, by kind */
    LIST_HEAD(, neighbor) neighbors;
};

struct neighbor {
    struct bfd_settings settings;
    bool multihop;
    uint8_t ttl, tx_ttl;
    /* From the first run on: */
    struct bfd *bfd; /* NULL before */
    LIST_ENTRY(neighbor) link;
    struct check_job *job;
    struct bfd_session session;
    struct listener *listener;
    union socket_address address;
    uv_timer_t transmit, detect;
    unsigned handles; /* of these two, that are open */
    uint64_t heard;   /* uv_hrtime() of the last packet */
    int fd;
    bool fresh;   /* it was not up yet, and no run has ended */
    bool waiting; /* a run waits for it to be up */
};

/* Sending. */

static void send_packet(const struct neighbor *neighbor, bool final)
{
    unsigned char octets[BFD_PACKET_SIZE];
    struct bfd_packet packet = bfd_session_packet(&neighbor->session, final);
    bfd_packet_write(&packet, octets);
    /* What cannot be sent is lost, as it might be on its way. */
    (void)!send(neighbor->fd, octets, sizeof(octets), MSG_NOSIGNAL | MSG_DONTWAIT);
}

static void schedule(struct neighbor *neighbor);

static void send_next(uv_timer_t *timer)
{
    struct neighbor *neighbor = timer->data;
    send_packet(neighbor, false);
    schedule(neighbor);
}

/* With jitter, so that packets of many do not fall together (RFC 5880, 6.8.7). */
static void schedule(struct neighbor *neighbor)
{
    uint64_t interval = bfd_session_interval(&neighbor->session);
    uint64_t spread = neighbor->settings.multiplier == 1 ? 15 : 25;
    if (!interval) {
        uv_timer_stop(&neighbor->transmit);
        return;
    }
    uint64_t jittered = interval * (75 + (uint64_t)random() % (spread + 1)) / 100;
    uv_timer_start(&neighbor->transmit, send_next, jittered / 1000, 0);
}

/* Verdicts. */

static void end_failed(struct check_job *job, const struct bfd_session *session)
{
    job->reason = session->diagnostic == BFD_NEIGHBOR_DOWN ? REASON_WRONG_ANSWER : REASON_HOST_GONE;
    if (session->diagnostic == BFD_TIME_EXPIRED)
        check_fail(job, "the neighbor was not heard for the detection time");
    else if (session->diagnostic == BFD_NEIGHBOR_DOWN)
        check_fail(job, "the neighbor says that the session is down (diagnostic %u)",
                   session->neighbor_diagnostic);
    else
        check_fail(job, "no session has come up");
}

/* The session may have another state than before. */
static void follow(struct neighbor *neighbor, enum bfd_state before)
{
    enum bfd_state now = neighbor->session.state;
    if (now == before)
        return;
    send_packet(neighbor, false);
    if ((now == BFD_UP) == (before == BFD_UP))
        return;
    if (neighbor->waiting) {
        neighbor->waiting = neighbor->fresh = false;
        check_pass(neighbor->job);
    } else {
        check_again(neighbor->job);
    }
}

/* Receiving. */

static struct neighbor *find(const struct listener *listener, const struct bfd_packet *packet,
                             const union socket_address *from)
{
    struct neighbor *neighbor;
    LIST_FOREACH(neighbor, &listener->bfd->neighbors, link)
        if (neighbor->listener == listener && check_address_same(&neighbor->address, from) &&
            (!packet->yours || packet->yours == neighbor->session.mine))
            return neighbor;
    return NULL;
}

static void expired(uv_timer_t *timer);

static void take_packet(struct listener *listener, const struct bfd_packet *packet, int ttl,
                        const union socket_address *from)
{
    struct neighbor *neighbor = find(listener, packet, from);
    if (!neighbor || ttl < neighbor->ttl)
        return;
    enum bfd_state before = neighbor->session.state;
    uint64_t interval = bfd_session_interval(&neighbor->session);
    neighbor->heard = uv_hrtime();
    if (bfd_session_receive(&neighbor->session, packet))
        send_packet(neighbor, true);
    uv_timer_start(&neighbor->detect, expired, bfd_session_detection(&neighbor->session) / 1000 + 1,
                   0);
    if (interval != bfd_session_interval(&neighbor->session))
        schedule(neighbor);
    follow(neighbor, before);
}

/* The TTL or hop limit that a packet came with; -1 if the kernel does not say. */
static int ttl_of(struct msghdr *message)
{
    int ttl = -1;
    for (struct cmsghdr *one = CMSG_FIRSTHDR(message); one; one = CMSG_NXTHDR(message, one))
        if ((one->cmsg_level == IPPROTO_IP && one->cmsg_type == IP_TTL) ||
            (one->cmsg_level == IPPROTO_IPV6 && one->cmsg_type == IPV6_HOPLIMIT))
            memcpy(&ttl, CMSG_DATA(one), sizeof(ttl));
    return ttl;
}

/* @return Whether there was a packet. */
static bool receive(struct listener *listener)
{
    unsigned char octets[BFD_PACKET_SIZE + 256];
    _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(int))];
    union socket_address from;
    struct iovec part = {octets, sizeof(octets)};
    struct msghdr message = {.msg_name = &from,
                             .msg_namelen = sizeof(from),
                             .msg_iov = &part,
                             .msg_iovlen = 1,
                             .msg_control = control,
                             .msg_controllen = sizeof(control)};
    struct bfd_packet packet;
    ssize_t size = recvmsg(listener->watch.fd, &message, MSG_DONTWAIT);
    if (size < 0)
        return errno == EINTR;
    if (bfd_packet_read(octets, (size_t)size, &packet))
        take_packet(listener, &packet, ttl_of(&message), &from);
    return true;
}

static void receive_some(struct health_watch *watch, uint32_t events)
{
    struct listener *listener = watch->arg;
    for (unsigned i = 0; i < 256 && receive(listener); i++)
        continue;
}

/* If this thread was held up, the packet that was missed may be there: it is looked for first. */
static void expired(uv_timer_t *timer)
{
    struct neighbor *neighbor = timer->data;
    uint64_t detection = bfd_session_detection(&neighbor->session) * 1000;
    receive_some(&neighbor->listener->watch, 0);
    uint64_t silent = uv_hrtime() - neighbor->heard;
    if (silent < detection) {
        uv_timer_start(&neighbor->detect, expired, (detection - silent) / 1000000 + 1, 0);
        return;
    }
    enum bfd_state before = neighbor->session.state;
    bfd_session_expire(&neighbor->session);
    schedule(neighbor);
    follow(neighbor, before);
}

/* Beginning and ending. */

static int open_listener(struct listener *listener, bool is_v6, bool multihop)
{
    static const int on = 1;
    union socket_address any;
    socket_address_parse(is_v6 ? "::" : "0.0.0.0", multihop ? PORT_MULTIHOP : PORT, &any);
    int fd = socket(any.any.sa_family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    listener->watch = (struct health_watch){.fd = fd, .ready = receive_some, .arg = listener};
    if (fd < 0)
        return errno;
    int error = 0;
    if ((is_v6 && setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &on, sizeof(on))) ||
        setsockopt(fd, is_v6 ? IPPROTO_IPV6 : IPPROTO_IP, is_v6 ? IPV6_RECVHOPLIMIT : IP_RECVTTL,
                   &on, sizeof(on)) ||
        privilege_bind(fd, &any.any, socket_address_size(&any)))
        error = errno;
    else
        error = health_watch_start(listener->bfd->poller, &listener->watch, EPOLLIN);
    if (error)
        health_watch_close(listener->bfd->poller, &listener->watch);
    return error;
}

/* A socket to send to the neighbour, from a port that is for that. @return -1 with errno set. */
static int open_sender(const struct check_target *target, int ttl)
{
    static const int class = IPTOS_CLASS_CS6;
    struct check_target from = *target;
    bool is_v6 = target->address.any.sa_family == AF_INET6;
    bool chosen = target->source.any.sa_family != AF_UNSPEC && socket_address_port(&target->source);
    from.source.any.sa_family = target->address.any.sa_family;
    int fd = -1;
    for (unsigned i = 0; fd < 0 && i < SOURCE_TRIES && (!i || errno == EADDRINUSE); i++) {
        if (!chosen)
            socket_address_set_port(&from.source,
                                    (uint16_t)(SOURCE_PORT + random() % SOURCE_PORTS));
        fd = check_socket(&from, SOCK_DGRAM, 0);
    }
    if (fd < 0)
        return -1;
    setsockopt(fd, is_v6 ? IPPROTO_IPV6 : IPPROTO_IP, is_v6 ? IPV6_UNICAST_HOPS : IP_TTL, &ttl,
               sizeof(ttl));
    setsockopt(fd, is_v6 ? IPPROTO_IPV6 : IPPROTO_IP, is_v6 ? IPV6_TCLASS : IP_TOS, &class,
               sizeof(class));
    return fd;
}

static uint32_t new_discriminator(void)
{
    uint32_t number = 0;
    while (!number)
        if (getrandom(&number, sizeof(number), 0) < 0)
            number = (uint32_t)random();
    return number;
}

/* @return Whether there is a session now; else the run has ended. */
static bool begin(struct neighbor *neighbor, struct check_job *job)
{
    struct bfd *bfd = job->shared;
    bool is_v6 = job->target->address.any.sa_family == AF_INET6;
    neighbor->address = job->target->address;
    neighbor->listener = &bfd->listeners[is_v6][neighbor->multihop];
    int error = neighbor->listener->watch.fd >= 0
                    ? 0
                    : open_listener(neighbor->listener, is_v6, neighbor->multihop);
    if (error == EADDRINUSE) {
        check_end(job, CHECK_UNABLE, CHECK_WEIGHT_NONE,
                  "UDP port %d is taken: does another program of this node speak BFD?",
                  neighbor->multihop ? PORT_MULTIHOP : PORT);
        return false;
    }
    neighbor->fd = error ? -1 : open_sender(job->target, neighbor->tx_ttl);
    if (neighbor->fd < 0) {
        check_end_errno(job, "open", error ? error : errno);
        return false;
    }
    if (connect(neighbor->fd, &neighbor->address.any, socket_address_size(&neighbor->address))) {
        error = errno;
        close(neighbor->fd);
        check_end_network(job, "connect", error);
        return false;
    }
    neighbor->job = job;
    neighbor->fresh = true;
    uv_timer_init(bfd->loop, &neighbor->transmit);
    uv_timer_init(bfd->loop, &neighbor->detect);
    neighbor->transmit.data = neighbor->detect.data = neighbor;
    neighbor->handles = 2;
    bfd_session_begin(&neighbor->session, &neighbor->settings, new_discriminator());
    neighbor->bfd = bfd;
    LIST_INSERT_HEAD(&bfd->neighbors, neighbor, link);
    send_packet(neighbor, false);
    schedule(neighbor);
    return true;
}

static void bfd_start(struct check_job *job)
{
    struct neighbor *neighbor = job->parameters;
    if (!neighbor->bfd && !begin(neighbor, job))
        return;
    if (neighbor->session.state == BFD_UP) {
        neighbor->fresh = false;
        check_pass(job);
    } else if (neighbor->fresh) {
        neighbor->waiting = true;
        job->phase = "waiting for the session to come up";
    } else {
        end_failed(job, &neighbor->session);
    }
}

static void bfd_cancel(struct check_job *job)
{
    struct neighbor *neighbor = job->parameters;
    neighbor->waiting = neighbor->fresh = false;
    job->reason = REASON_HOST_GONE;
}

static void closed(uv_handle_t *handle)
{
    struct neighbor *neighbor = handle->data;
    if (!--neighbor->handles)
        free(neighbor);
}

/* The neighbour is told that it is on purpose (RFC 5880, 6.8.16). */
static void bfd_free(void *parameters)
{
    struct neighbor *neighbor = parameters;
    if (!neighbor->bfd) {
        free(neighbor);
        return;
    }
    neighbor->session.state = BFD_ADMIN_DOWN;
    neighbor->session.diagnostic = BFD_ADMINISTRATIVELY_DOWN;
    send_packet(neighbor, false);
    close(neighbor->fd);
    LIST_REMOVE(neighbor, link);
    uv_close((uv_handle_t *)&neighbor->transmit, closed);
    uv_close((uv_handle_t *)&neighbor->detect, closed);
}

static void *bfd_begin(struct health_poller *poller, uv_loop_t *loop)
{
    struct bfd *bfd = xcalloc(1, sizeof(*bfd));
    bfd->poller = poller;
    bfd->loop = loop;
    for (unsigned i = 0; i < 4; i++)
        bfd->listeners[i / 2][i % 2] = (struct listener){.watch.fd = -1, .bfd = bfd};
    return bfd;
}

static void bfd_end(void *shared)
{
    struct bfd *bfd = shared;
    for (unsigned i = 0; i < 4; i++)
        health_watch_close(bfd->poller, &bfd->listeners[i / 2][i % 2].watch);
    free(bfd);
}

static enum outcome bfd_parse(const struct lyd_node *config, struct check_target *target,
                              void **parameters, struct error *err)
{
    struct neighbor *neighbor = *parameters = xcalloc(1, sizeof(*neighbor));
    neighbor->settings = (struct bfd_settings){
        .min_tx = leaf_number(config, "desired-min-tx-interval"),
        .min_rx = leaf_number(config, "required-min-rx-interval"),
        .multiplier = (uint8_t)leaf_number(config, "local-multiplier"),
        .passive = leaf_flag(config, "passive"),
        .idle_tx = leaf_number(config, "idle-tx-interval"),
    };
    neighbor->multihop = leaf_flag(config, "multihop");
    neighbor->ttl = (uint8_t)leaf_number(config, "rx-ttl");
    neighbor->tx_ttl = (uint8_t)leaf_number(config, "tx-ttl");
    socket_address_set_port(&target->address, neighbor->multihop ? PORT_MULTIHOP : PORT);
    return DONE;
}

const struct checker bfd_checker = {
    .name = "bfd",
    .in_agent = true,
    .portless = true,
    .begin = bfd_begin,
    .end = bfd_end,
    .parse = bfd_parse,
    .free_parameters = bfd_free,
    .start = bfd_start,
    .cancel = bfd_cancel,
};
