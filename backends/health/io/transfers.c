#include "backends/health/io/transfers.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>

#include "backends/health/io/poller.h"
#include "base/timer.h"

/*
 * Octets of headers and replies that a server may send in one transfer. libcurl 8 reads replies of
 * mail and FTP servers as long as there are more: without a limit, it would do nothing else any
 * more.
 */
#define HEARD_MAX ((size_t)128 * 1024)

struct transfers {
    CURLM *multi;
    struct health_poller *poller;
    uv_timer_t *timer;
    struct socket_watch *spare;
};

/* A socket that libcurl wants to have watched. */
struct socket_watch {
    struct health_watch watch; /* first */
    struct transfers *transfers;
    struct socket_watch *next; /* while it is spare */
};

/* Tell whoever waits for a transfer that has ended. */
static void collect(struct transfers *transfers)
{
    CURLMsg *message;
    int left;
    while ((message = libcurl.curl_multi_info_read(transfers->multi, &left))) {
        struct transfer *transfer = NULL;
        CURLcode result = message->data.result;
        if (message->msg != CURLMSG_DONE)
            continue;
        libcurl.curl_easy_getinfo(message->easy_handle, CURLINFO_PRIVATE, &transfer);
        libcurl.curl_multi_remove_handle(transfers->multi, transfer->easy);
        transfer->running = false;
        transfer->done(transfer, result);
    }
}

static void socket_ready(struct health_watch *watch, uint32_t events)
{
    struct transfers *transfers = ((struct socket_watch *)watch)->transfers;
    int running, flags = 0;
    if (events & EPOLLIN)
        flags |= CURL_CSELECT_IN;
    if (events & EPOLLOUT)
        flags |= CURL_CSELECT_OUT;
    if (events & (EPOLLERR | EPOLLHUP))
        flags |= CURL_CSELECT_ERR;
    libcurl.curl_multi_socket_action(transfers->multi, watch->fd, flags, &running);
    collect(transfers);
}

static uint32_t events_of(int what)
{
    switch (what) {
    case CURL_POLL_IN:
        return EPOLLIN;
    case CURL_POLL_OUT:
        return EPOLLOUT;
    default:
        return EPOLLIN | EPOLLOUT;
    }
}

static int watch_socket(CURL *easy, curl_socket_t fd, int what, void *arg, void *socket_arg)
{
    struct transfers *transfers = arg;
    struct socket_watch *watch = socket_arg;
    if (what == CURL_POLL_REMOVE) {
        if (!watch)
            return 0;
        health_watch_stop(transfers->poller, &watch->watch);
        watch->next = transfers->spare;
        transfers->spare = watch;
        libcurl.curl_multi_assign(transfers->multi, fd, NULL);
        return 0;
    }
    if (watch)
        return health_watch_change(transfers->poller, &watch->watch, events_of(what)) ? -1 : 0;
    watch = transfers->spare;
    if (watch)
        transfers->spare = watch->next;
    else
        watch = xmalloc(sizeof(*watch));
    *watch =
        (struct socket_watch){.watch = {.fd = fd, .ready = socket_ready}, .transfers = transfers};
    if (health_watch_start(transfers->poller, &watch->watch, events_of(what))) {
        free(watch);
        return -1;
    }
    libcurl.curl_multi_assign(transfers->multi, fd, watch);
    return 0;
}

static void timer_due(uv_timer_t *timer)
{
    struct transfers *transfers = timer->data;
    int running;
    libcurl.curl_multi_socket_action(transfers->multi, CURL_SOCKET_TIMEOUT, 0, &running);
    collect(transfers);
}

static int set_timer(CURLM *multi, long milliseconds, void *arg)
{
    struct transfers *transfers = arg;
    if (milliseconds < 0)
        uv_timer_stop(transfers->timer);
    else
        uv_timer_start(transfers->timer, timer_due, (uint64_t)milliseconds, 0);
    return 0;
}

void *transfers_begin(struct health_poller *poller, uv_loop_t *loop)
{
    struct transfers *transfers = xcalloc(1, sizeof(*transfers));
    transfers->poller = poller;
    transfers->timer = timer_new(loop, transfers);
    return transfers;
}

/* With the first transfer, which has opened libcurl. */
static bool make_multi(struct transfers *transfers)
{
    CURLM *multi = transfers->multi = libcurl.curl_multi_init();
    if (!multi)
        return false;
    libcurl.curl_multi_setopt(multi, CURLMOPT_SOCKETFUNCTION, watch_socket);
    libcurl.curl_multi_setopt(multi, CURLMOPT_SOCKETDATA, transfers);
    libcurl.curl_multi_setopt(multi, CURLMOPT_TIMERFUNCTION, set_timer);
    libcurl.curl_multi_setopt(multi, CURLMOPT_TIMERDATA, transfers);
    libcurl.curl_multi_setopt(multi, CURLMOPT_MAXCONNECTS, 1L);
    return true;
}

void transfers_end(void *arg)
{
    struct transfers *transfers = arg;
    if (transfers->multi)
        libcurl.curl_multi_cleanup(transfers->multi);
    for (struct socket_watch *next, *watch = transfers->spare; watch; watch = next) {
        next = watch->next;
        free(watch);
    }
    timer_free(transfers->timer);
    free(transfers);
}

static curl_socket_t open_socket(void *arg, curlsocktype purpose, struct curl_sockaddr *address)
{
    static const struct linger reset = {.l_onoff = 1};
    struct transfer *transfer = arg;
    struct check_target target = *transfer->target;
    target.address.any.sa_family = (sa_family_t)address->family;
    int fd = check_socket(&target, address->socktype, address->protocol);
    transfer->fd = fd;
    transfer->socket_error = fd < 0 ? errno : 0;
    if (fd < 0)
        return CURL_SOCKET_BAD;
    /* As in tcp.c: nothing of ours stays in TIME_WAIT. */
    setsockopt(fd, SOL_SOCKET, SO_LINGER, &reset, sizeof(reset));
    return fd;
}

static size_t hear(char *data, size_t size, size_t count, void *arg)
{
    struct transfer *transfer = arg;
    transfer->heard += size * count;
    return transfer->heard <= HEARD_MAX ? size * count : 0;
}

enum outcome transfers_open_library(struct error *err)
{
    char missing[CHECK_ERROR_SIZE];
    if (libcurl_open(missing, sizeof(missing)))
        return DONE;
    return fail(err, TAG_OPERATION_FAILED, NULL, "For this check, %s.", missing);
}

enum outcome transfer_prepare(struct transfer *transfer, struct error *err)
{
    if (transfers_open_library(err) != DONE)
        return FAILED;
    CURL *easy = transfer->easy = libcurl.curl_easy_init();
    if (!easy)
        return fail_memory(err);
    libcurl.curl_easy_setopt(easy, CURLOPT_PRIVATE, transfer);
    libcurl.curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, transfer->error);
    libcurl.curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
    libcurl.curl_easy_setopt(easy, CURLOPT_QUICK_EXIT, 1L); /* abandon a resolver that hangs */
    libcurl.curl_easy_setopt(easy, CURLOPT_NOPROXY, "*");
    libcurl.curl_easy_setopt(easy, CURLOPT_FRESH_CONNECT, 1L);
    libcurl.curl_easy_setopt(easy, CURLOPT_FORBID_REUSE, 1L);
    libcurl.curl_easy_setopt(easy, CURLOPT_OPENSOCKETFUNCTION, open_socket);
    libcurl.curl_easy_setopt(easy, CURLOPT_OPENSOCKETDATA, transfer);
    libcurl.curl_easy_setopt(easy, CURLOPT_HEADERFUNCTION, hear);
    libcurl.curl_easy_setopt(easy, CURLOPT_HEADERDATA, transfer);
    return DONE;
}

/*
 * libcurl tells of its progress before it says farewell, too. Once the last command is answered,
 * the socket is said to be at its end: the farewell still goes out, and there is nothing to wait
 * for. A reset would come before the server's answer to it, and into the server's log.
 */
static int on_progress(void *arg, curl_off_t download, curl_off_t downloaded, curl_off_t upload,
                       curl_off_t uploaded)
{
    static const struct linger none = {.l_onoff = 0};
    const struct transfer *transfer = arg;
    curl_off_t answered = 0;
    libcurl.curl_easy_getinfo(transfer->easy, CURLINFO_PRETRANSFER_TIME_T, &answered);
    if (answered) {
        setsockopt(transfer->fd, SOL_SOCKET, SO_LINGER, &none, sizeof(none));
        shutdown(transfer->fd, SHUT_RD);
    }
    return 0;
}

void transfer_leave_early(struct transfer *transfer)
{
    libcurl.curl_easy_setopt(transfer->easy, CURLOPT_XFERINFOFUNCTION, on_progress);
    libcurl.curl_easy_setopt(transfer->easy, CURLOPT_XFERINFODATA, transfer);
    libcurl.curl_easy_setopt(transfer->easy, CURLOPT_NOPROGRESS, 0L);
}

const char *transfer_phase(const struct transfer *transfer)
{
    curl_off_t connected = 0, secured = 0;
    libcurl.curl_easy_getinfo(transfer->easy, CURLINFO_CONNECT_TIME_T, &connected);
    libcurl.curl_easy_getinfo(transfer->easy, CURLINFO_PRETRANSFER_TIME_T, &secured);
    return secured     ? "waiting for the answer"
           : connected ? "agreeing on how to talk"
                       : "connecting";
}

bool transfer_start(struct transfers *transfers, struct transfer *transfer)
{
    transfer->socket_error = 0;
    transfer->heard = 0;
    transfer->error[0] = '\0';
    transfer->running = (transfers->multi || make_multi(transfers)) &&
                        libcurl.curl_multi_add_handle(transfers->multi, transfer->easy) == CURLM_OK;
    return transfer->running;
}

void transfer_nudge(struct transfer *transfer)
{
    if (!transfer->running)
        return;
    libcurl.curl_easy_pause(transfer->easy, CURLPAUSE_RECV);
    libcurl.curl_easy_pause(transfer->easy, CURLPAUSE_CONT); /* has the timer set to now */
}

void transfer_cancel(struct transfers *transfers, struct transfer *transfer)
{
    if (!transfer->running)
        return;
    transfer->running = false;
    libcurl.curl_multi_remove_handle(transfers->multi, transfer->easy);
}

void transfer_end_check(struct check_job *job, const struct transfer *transfer, CURLcode result)
{
    long error = 0;
    if (result == CURLE_COULDNT_CONNECT)
        libcurl.curl_easy_getinfo(transfer->easy, CURLINFO_OS_ERRNO, &error);
    if (transfer->socket_error)
        check_end_errno(job, "socket", transfer->socket_error);
    else if (error)
        check_end_network(job, "connect", (int)error);
    else if (transfer->heard > HEARD_MAX)
        check_fail(job, "the server sends replies without end");
    else
        check_end(job, result == CURLE_OUT_OF_MEMORY ? CHECK_UNABLE : CHECK_FAILED,
                  CHECK_WEIGHT_NONE, "%s",
                  *transfer->error ? transfer->error : libcurl.curl_easy_strerror(result));
}
