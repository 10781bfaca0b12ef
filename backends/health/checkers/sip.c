/*
 * SIP: the method OPTIONS over UDP or TCP, and the final status of its answer.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/random.h>
#include <sys/socket.h>

#include "agent/datastore/entry.h"
#include "backends/health/checkers/checkers.h"
#include "backends/health/io/datagram.h"
#include "backends/health/io/resend.h"
#include "backends/health/io/stream.h"
#include "backends/health/messages/sip_message.h"
#include "backends/health/messages/status_ranges.h"
#include "base/ip_address.h"

/* T1 of RFC 3261, 17.1.1.1, in milliseconds. */
#define T1 500
#define ANSWER_MAX 16384

struct sip {
    char *uri;
    bool tcp;
    struct status_ranges statuses;
    struct resend *resend; /* NULL before the first run by UDP */
    struct check_job *job; /* while it runs */
};

struct sip_run {
    struct health_watch watch;
    uint64_t call;
    char request[SIP_REQUEST_SIZE];
    size_t size, sent;
    char *answer; /* what has come of it; of UDP the last datagram */
    size_t got;
};

static void close_run(struct check_job *job)
{
    struct sip *sip = job->parameters;
    struct sip_run *run = job->state;
    resend_stop(sip->resend);
    health_watch_close(job->poller, &run->watch);
    free(run->answer);
    run->answer = NULL;
}

static void end_status(struct check_job *job, unsigned status)
{
    const struct sip *sip = job->parameters;
    close_run(job);
    if (status_ranges_hold(&sip->statuses, status))
        check_pass(job);
    else
        check_fail(job, "status %u", status);
}

/* Look at what has come. @return Whether the run goes on. */
static bool judge(struct check_job *job)
{
    struct sip_run *run = job->state;
    struct sip_answer answer;
    while (run->got) {
        enum sip_kind kind = sip_read_answer(run->answer, run->got, run->call, &answer);
        if (kind == SIP_WRONG || (kind == SIP_MORE && run->got == ANSWER_MAX)) {
            check_abort(job, "the answer is not SIP");
            return false;
        }
        if (kind == SIP_WHOLE && answer.ours && answer.status >= 200) {
            end_status(job, answer.status);
            return false;
        }
        if (kind == SIP_MORE)
            return true;
        if (answer.ours)
            job->phase = "waiting for the final answer";
        run->got -= answer.size;
        memmove(run->answer, run->answer + answer.size, run->got);
    }
    return true;
}

/* The request says where it comes from, so it is made when the socket is connected. */
static bool make_request(struct check_job *job)
{
    const struct sip *sip = job->parameters;
    struct sip_run *run = job->state;
    union socket_address local;
    socklen_t length = sizeof(local);
    char host[CHECK_HOST_SIZE];
    struct sip_request request = {.uri = sip->uri, .host = host, .tcp = sip->tcp};
    if (getsockname(run->watch.fd, &local.any, &length) ||
        getrandom(&request.call, sizeof(request.call), 0) < 0 ||
        getrandom(&request.tag, sizeof(request.tag), 0) < 0)
        return false;
    check_address_host(&local, host);
    request.port = socket_address_port(&local);
    run->call = request.call;
    run->size = sip_make_request(&request, run->request);
    run->answer = xmalloc(ANSWER_MAX);
    return true;
}

/* TCP. */

/* Read only once for each event, since a server may send provisional answers without end. */
static void receive(struct check_job *job)
{
    struct sip_run *run = job->state;
    ssize_t size = recv(run->watch.fd, run->answer + run->got, ANSWER_MAX - run->got, 0);
    if (size > 0) {
        run->got += (size_t)size;
        judge(job);
    } else if (!size) {
        check_abort(job, "the connection was closed before the answer came");
    } else if (errno != EAGAIN && errno != EINTR) {
        check_abort_network(job, "receive", errno);
    }
}

/* @return Whether the request is on its way; if not, it waits, or the run has ended. */
static bool send_request(struct check_job *job)
{
    struct sip_run *run = job->state;
    while (run->sent < run->size) {
        ssize_t sent =
            send(run->watch.fd, run->request + run->sent, run->size - run->sent, MSG_NOSIGNAL);
        if (sent < 0 && errno == EINTR)
            continue;
        if (sent < 0 && errno == EAGAIN)
            return false;
        if (sent < 0) {
            check_abort_network(job, "send", errno);
            return false;
        }
        run->sent += (size_t)sent;
    }
    return true;
}

static void goes_on(struct health_watch *watch, uint32_t events)
{
    struct check_job *job = watch->arg;
    struct sip_run *run = job->state;
    if (run->size && run->sent == run->size) {
        receive(job);
        return;
    }
    if (!stream_is_connected(watch, events))
        return;
    if (!run->size && !make_request(job)) {
        check_abort_errno(job, "connect", ENOMEM);
        return;
    }
    job->phase = "sending";
    if (!send_request(job))
        return;
    job->phase = "waiting for the answer";
    int error = health_watch_change(job->poller, watch, EPOLLIN);
    if (error)
        check_abort_errno(job, "poll", error);
}

static void start_stream(struct check_job *job)
{
    struct sip_run *run = job->state;
    run->watch = (struct health_watch){.ready = goes_on, .arg = job};
    stream_connect(job, &run->watch);
}

/* UDP. */

static void datagram_answered(struct health_watch *watch, uint32_t events)
{
    struct check_job *job = watch->arg;
    struct sip_run *run = job->state;
    ssize_t size = datagram_receive(job, watch, run->answer, ANSWER_MAX);
    if (size < 0)
        return;
    run->got = (size_t)size;
    judge(job);
}

static bool send_datagram(struct check_job *job)
{
    const struct sip_run *run = job->state;
    return datagram_send(job, &run->watch, run->request, run->size);
}

static void send_again(void *arg)
{
    send_datagram(((struct sip *)arg)->job);
}

static void start_datagram(struct check_job *job)
{
    struct sip *sip = job->parameters;
    struct sip_run *run = job->state;
    run->watch = (struct health_watch){.fd = -1, .ready = datagram_answered, .arg = job};
    sip->job = job;
    job->phase = "waiting for the answer";
    if (!sip->resend)
        sip->resend = resend_new(job->loop, send_again, sip);
    if (!datagram_open(job, &run->watch))
        return;
    if (!make_request(job))
        check_abort_errno(job, "getrandom", ENOMEM);
    else if (send_datagram(job))
        resend_start(sip->resend, T1);
}

static void sip_start(struct check_job *job)
{
    const struct sip *sip = job->parameters;
    if (sip->tcp)
        start_stream(job);
    else
        start_datagram(job);
}

static void sip_free(void *parameters)
{
    struct sip *sip = parameters;
    resend_free(sip->resend);
    status_ranges_free(&sip->statuses);
    free(sip->uri);
    free(sip);
}

static enum outcome sip_parse(const struct lyd_node *config, struct check_target *target,
                              void **parameters, struct error *err)
{
    const char *uri = leaf_value(config, "uri");
    char host[CHECK_HOST_SIZE];
    struct sip *sip = *parameters = xcalloc(1, sizeof(*sip));
    sip->tcp = !strcmp(leaf_value(config, "transport"), "tcp");
    sip->uri = uri ? xstrdup(uri) : xformat("sip:%s", check_address_host(&target->address, host));
    status_ranges_read(&sip->statuses, config);
    return DONE;
}

const struct checker sip_checker = {
    .name = "sip",
    .state = sizeof(struct sip_run),
    .parse = sip_parse,
    .free_parameters = sip_free,
    .start = sip_start,
    .cancel = close_run,
};
