#include "backends/health/io/datagram.h"

#include <errno.h>
#include <sys/epoll.h>
#include <sys/socket.h>

#include "backends/health/io/silence.h"

void datagram_end(struct check_job *job, const char *what, int error)
{
    if (error == ECONNREFUSED)
        silences_refused(job->silences, &job->target->address);
    job->checker->cancel(job);
    job->refused = error == ECONNREFUSED;
    job->reason = REASON_REFUSED; /* check_end_network() sets any other reason. */
    if (error == ECONNREFUSED)
        check_fail(job, "the port is unreachable");
    else
        check_end_network(job, what, error);
}

/*
 * Enable all ICMP errors. By default Linux reports only unreachable ports, and not unreachable
 * hosts or networks (ip(7), IP_RECVERR).
 */
static void hear_errors(int fd, sa_family_t family)
{
    static const int on = 1;
    if (family == AF_INET6)
        setsockopt(fd, IPPROTO_IPV6, IPV6_RECVERR, &on, sizeof(on));
    else
        setsockopt(fd, IPPROTO_IP, IP_RECVERR, &on, sizeof(on));
}

bool datagram_open(struct check_job *job, struct health_watch *watch)
{
    const union socket_address *address = &job->target->address;
    const char *what = "socket";
    watch->fd = check_socket(job->target, SOCK_DGRAM, 0);
    int error = errno;
    if (watch->fd >= 0) {
        hear_errors(watch->fd, address->any.sa_family);
        if (connect(watch->fd, &address->any, socket_address_size(address))) {
            datagram_end(job, "connect", errno);
            return false;
        }
        what = "poll";
        error = health_watch_start(job->poller, watch, EPOLLIN);
    }
    job->unheard = true;
    if (error)
        check_abort_errno(job, what, error);
    return !error;
}

bool datagram_send(struct check_job *job, const struct health_watch *watch, const void *data,
                   size_t size)
{
    ssize_t sent;
    do
        sent = send(watch->fd, data, size, MSG_NOSIGNAL);
    while (sent < 0 && errno == EINTR);
    if (sent < 0)
        datagram_end(job, "send", errno);
    return sent >= 0;
}

ssize_t datagram_receive(struct check_job *job, const struct health_watch *watch, void *data,
                         size_t size)
{
    ssize_t got = recv(watch->fd, data, size, 0);
    if (got >= 0)
        job->unheard = false;
    if (got < 0 && errno != EAGAIN && errno != EINTR)
        datagram_end(job, "receive", errno);
    return got;
}
