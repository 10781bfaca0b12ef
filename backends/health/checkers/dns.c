/*
 * DNS: a question by UDP or TCP, which must be answered without an error. The socket is ours, so
 * that a server that never answers costs a descriptor and no more. What was cut off is asked for
 * again by TCP, as every resolver does it (RFC 7766, 5).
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
#include "backends/health/messages/dns_answer.h"
#include "backends/health/messages/dns_question.h"

#define DATAGRAM_MAX 4096

/* When a question by UDP is sent again for the first time, in milliseconds. */
#define PAUSE 1000

/* By TCP, the length of a message is in front of it. */
#define LENGTH 2
#define STREAM_MAX (LENGTH + 65535)

struct dns {
    unsigned char question[DNS_QUESTION_MAX]; /* with the identifier 0 */
    size_t size;
    bool tcp;
    struct dns_expected expected;
    char *record; /* of what is expected, or NULL */
    struct pattern *pattern;
    struct resend *resend; /* NULL before the first run by UDP */
    struct check_job *job; /* while it runs */
};

struct dns_run {
    struct health_watch watch;
    unsigned char question[LENGTH + DNS_QUESTION_MAX]; /* with its length and its identifier */
    unsigned char *answer;                             /* what has come of it by TCP */
    size_t got;
};

static unsigned word(const unsigned char *at)
{
    return (unsigned)at[0] << 8 | at[1];
}

static void close_run(struct check_job *job)
{
    const struct dns *dns = job->parameters;
    struct dns_run *run = job->state;
    resend_stop(dns->resend);
    health_watch_close(job->poller, &run->watch);
    free(run->answer);
    run->answer = NULL;
}

static void end(struct check_job *job, const char *fault)
{
    close_run(job);
    if (fault)
        check_fail(job, "%s", fault);
    else
        check_pass(job);
}

static bool is_ours(const struct dns_run *run, const unsigned char *answer, size_t size)
{
    return size >= 2 && word(answer) == word(run->question + LENGTH);
}

/* TCP. */

static void stream_judge(struct check_job *job)
{
    const struct dns *dns = job->parameters;
    const struct dns_run *run = job->state;
    const unsigned char *answer = run->answer + LENGTH;
    size_t size = word(run->answer);
    end(job, is_ours(run, answer, size) ? dns_answer_fault(answer, size, &dns->expected)
                                        : "the answer is not to the question");
}

static void stream_answered(struct health_watch *watch, uint32_t events)
{
    struct check_job *job = watch->arg;
    struct dns_run *run = job->state;
    while (true) {
        size_t wanted = run->got < LENGTH ? LENGTH : LENGTH + word(run->answer);
        if (run->got == wanted) {
            stream_judge(job);
            return;
        }
        ssize_t got = recv(watch->fd, run->answer + run->got, wanted - run->got, 0);
        if (got < 0 && errno == EINTR)
            continue;
        if (got < 0 && errno == EAGAIN)
            return;
        if (got < 0) {
            check_abort_network(job, "receive", errno);
            return;
        }
        if (!got) {
            end(job, "the connection was closed before the answer came");
            return;
        }
        run->got += (size_t)got;
    }
}

static void stream_connected(struct health_watch *watch, uint32_t events)
{
    struct check_job *job = watch->arg;
    struct dns_run *run = job->state;
    size_t size = LENGTH + word(run->question);
    if (!stream_is_connected(watch, events))
        return;
    /* The buffer of a new connection has room for it. */
    ssize_t sent = send(watch->fd, run->question, size, MSG_NOSIGNAL);
    if (sent < 0 || (size_t)sent < size) {
        check_abort_network(job, "send", sent < 0 ? errno : ENOBUFS);
        return;
    }
    job->phase = "waiting for the answer by TCP";
    watch->ready = stream_answered;
    int error = health_watch_change(job->poller, watch, EPOLLIN);
    if (error)
        check_abort_errno(job, "poll", error);
}

static void ask_by_stream(struct check_job *job)
{
    struct dns_run *run = job->state;
    job->phase = "connecting by TCP";
    run->watch = (struct health_watch){.ready = stream_connected, .arg = job};
    run->answer = xmalloc(STREAM_MAX);
    stream_connect(job, &run->watch);
}

/* UDP. */

static void datagram_answered(struct health_watch *watch, uint32_t events)
{
    struct check_job *job = watch->arg;
    const struct dns *dns = job->parameters;
    unsigned char answer[DATAGRAM_MAX];
    ssize_t size = datagram_receive(job, watch, answer, sizeof(answer));
    if (size < 0 || (size >= 2 && !is_ours(job->state, answer, (size_t)size)))
        return; /* none, or not to our question */
    if (!dns_answer_is_truncated(answer, (size_t)size)) {
        end(job, dns_answer_fault(answer, (size_t)size, &dns->expected));
        return;
    }
    close_run(job);
    ask_by_stream(job);
}

static bool send_question(struct check_job *job)
{
    const struct dns_run *run = job->state;
    return datagram_send(job, &run->watch, run->question + LENGTH, word(run->question));
}

static void send_again(void *arg)
{
    send_question(((struct dns *)arg)->job);
}

static void ask_by_datagram(struct check_job *job)
{
    struct dns *dns = job->parameters;
    struct dns_run *run = job->state;
    dns->job = job;
    if (!dns->resend)
        dns->resend = resend_new(job->loop, send_again, dns);
    run->watch = (struct health_watch){.fd = -1, .ready = datagram_answered, .arg = job};
    job->phase = "waiting for the answer";
    if (datagram_open(job, &run->watch) && send_question(job))
        resend_start(dns->resend, PAUSE);
}

static void dns_start(struct check_job *job)
{
    const struct dns *dns = job->parameters;
    struct dns_run *run = job->state;
    run->watch.fd = -1;
    run->question[0] = (unsigned char)(dns->size >> 8);
    run->question[1] = (unsigned char)dns->size;
    memcpy(run->question + LENGTH, dns->question, dns->size);
    if (getrandom(run->question + LENGTH, 2, 0) < 0)
        check_abort_errno(job, "getrandom", errno);
    else if (dns->tcp)
        ask_by_stream(job);
    else
        ask_by_datagram(job);
}

static void dns_free(void *parameters)
{
    struct dns *dns = parameters;
    resend_free(dns->resend);
    pattern_free(dns->pattern);
    free(dns->record);
    free(dns);
}

static enum outcome dns_parse(const struct lyd_node *config, struct check_target *target,
                              void **parameters, struct error *err)
{
    const char *type = leaf_value(config, "type");
    struct dns *dns = *parameters = xcalloc(1, sizeof(*dns));
    dns->record = xstrdup(leaf_value(config, "expect"));
    dns->tcp = !strcmp(leaf_value(config, "transport"), "tcp");
    dns->expected = (struct dns_expected){.type = dns_type(type), .record = dns->record};
    dns->size = dns_question_make(leaf_value(config, "name"), dns->expected.type, dns->question);
    if (!dns->size)
        return check_refuse(config, "name", err, "This is no domain name.");
    enum outcome outcome = pattern_parse(config, "regex", &dns->pattern, err);
    dns->expected.pattern = dns->pattern;
    return outcome;
}

const struct checker dns_checker = {
    .name = "dns",
    .state = sizeof(struct dns_run),
    .parse = dns_parse,
    .free_parameters = dns_free,
    .start = dns_start,
    .cancel = close_run,
};
