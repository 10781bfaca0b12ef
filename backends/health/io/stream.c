#include "backends/health/io/stream.h"

#include <errno.h>
#include <sys/epoll.h>
#include <sys/socket.h>

/* A call on the connection has failed: wait if that is all, else end the run. */
static void wait_or_end(struct stream *stream, struct check_job *job, const char *what,
                        uint32_t events)
{
    int error = errno;
    if (error == EAGAIN) {
        error = health_watch_change(job->poller, &stream->watch, events);
        if (error)
            check_abort_errno(job, "poll", error);
    } else {
        check_abort_network(job, what, error);
    }
}

bool stream_send(struct stream *stream, struct check_job *job, const void *data, size_t size,
                 size_t *sent)
{
    while (*sent < size) {
        const char *rest = (const char *)data + *sent;
        ssize_t count = send(stream->watch.fd, rest, size - *sent, MSG_NOSIGNAL);
        if (count < 0 && errno == EINTR)
            continue;
        if (count < 0) {
            job->phase = "sending";
            wait_or_end(stream, job, "send", EPOLLOUT);
            return false;
        }
        *sent += (size_t)count;
    }
    return true;
}

ssize_t stream_receive(struct stream *stream, struct check_job *job, void *data, size_t size)
{
    ssize_t count;
    do
        count = recv(stream->watch.fd, data, size, 0);
    while (count < 0 && errno == EINTR);
    if (count >= 0)
        return count;
    wait_or_end(stream, job, "receive", EPOLLIN);
    return -1;
}

static void goes_on(struct health_watch *watch, uint32_t events)
{
    ((struct stream *)watch)->ready(watch->arg);
}

bool stream_is_connected(const struct health_watch *watch, uint32_t events)
{
    int error = 0;
    socklen_t size = sizeof(error);
    if (events & (EPOLLERR | EPOLLHUP))
        getsockopt(watch->fd, SOL_SOCKET, SO_ERROR, &error, &size);
    if (error)
        check_abort_network(watch->arg, "connect", error);
    return !error;
}

static void connected(struct health_watch *watch, uint32_t events)
{
    if (!stream_is_connected(watch, events))
        return;
    watch->ready = goes_on;
    goes_on(watch, events);
}

void stream_connect(struct check_job *job, struct health_watch *watch)
{
    const union socket_address *address = &job->target->address;
    int fd = watch->fd = check_socket(job->target, SOCK_STREAM, 0);
    if (fd < 0) {
        check_abort_errno(job, "socket", errno);
        return;
    }
    if (connect(fd, &address->any, socket_address_size(address)) && errno != EINPROGRESS) {
        check_abort_network(job, "connect", errno);
        return;
    }
    int error = health_watch_start(job->poller, watch, EPOLLOUT);
    if (error)
        check_abort_errno(job, "poll", error);
}

void stream_open(struct stream *stream, struct check_job *job, void (*ready)(struct check_job *job))
{
    stream->ready = ready;
    stream->watch = (struct health_watch){.ready = connected, .arg = job};
    stream_connect(job, &stream->watch);
}

void stream_close(struct stream *stream, struct check_job *job)
{
    check_send_fin(job->target, stream->watch.fd); /* with unread data, close(2) sends a reset */
    health_watch_close(job->poller, &stream->watch);
}
