/*
 * UDP: a datagram is sent from a connected socket, so that the kernel tells of a port that is
 * unreachable (ICMP). Where no reply is required, silence until the time-out is what is hoped for;
 * whether it counts, silence.h says.
 *
 * An error may come after the time-out, so the socket stays open for that until the next run.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "agent/datastore/lookup.h"
#include "backends/health/checkers/checkers.h"
#include "backends/health/io/datagram.h"
#include "backends/health/io/resend.h"
#include "backends/health/io/silence.h"
#include "backends/health/messages/octets.h"

#define MS UINT64_C(1000000)

/* An error that came between two runs, so many milliseconds before the next one, is too old. */
#define LATE_MAX 5000

/* Who waits no longer for his turn is not asked, and has not failed again. */
#define SOON 1300

struct udp {
    unsigned char *payload, *reply, *mask;
    size_t size, reply_size, min, max;
    bool require_reply;
    /* From the first run on: */
    struct check_job *job;
    struct health_poller *poller;
    struct health_watch watch;
    struct silence silence;
    struct resend *timer; /* when it is to be asked again; NULL before it is needed */
    bool running, sending;
    int late;         /* errno that came between two runs, or 0 */
    uint64_t late_at; /* uv_hrtime() */
};

static void end(struct check_job *job, const char *fault)
{
    struct udp *udp = job->parameters;
    udp->running = false;
    silence_broken(&udp->silence, false);
    health_watch_close(job->poller, &udp->watch);
    if (fault)
        check_fail(job, "%s", fault);
    else
        check_pass(job);
}

static bool is_expected(const struct udp *udp, const unsigned char *reply, size_t size)
{
    for (size_t i = 0; i < udp->reply_size; i++)
        if (i >= size || (reply[i] & udp->mask[i]) != udp->reply[i])
            return false;
    return true;
}

/* Between two runs: the next one says it, and is made at once. */
static void note_late(struct udp *udp, int error)
{
    udp->late = error;
    udp->late_at = uv_hrtime();
    silence_broken(&udp->silence, error == ECONNREFUSED);
    if (error == ECONNREFUSED)
        silences_refused(udp->silence.all, udp->silence.address);
    health_watch_close(udp->poller, &udp->watch);
    check_again(udp->job);
}

static void replied(struct health_watch *watch, uint32_t events)
{
    struct udp *udp = watch->arg;
    unsigned char reply[65536];
    ssize_t size = recv(watch->fd, reply, sizeof(reply), 0);
    int error = size < 0 ? errno : 0;
    if (error == EAGAIN || error == EINTR || (!udp->running && !error))
        return;
    if (!udp->running) {
        note_late(udp, error);
    } else if (error) {
        silence_broken(&udp->silence, error == ECONNREFUSED);
        datagram_end(udp->job, "receive", error);
    } else if ((size_t)size < udp->min || (size_t)size > udp->max) {
        end(udp->job, "the reply has the wrong length");
    } else {
        end(udp->job, is_expected(udp, reply, (size_t)size) ? NULL : "the reply is another one");
    }
}

static void ask_again(void *arg)
{
    struct udp *udp = arg;
    resend_stop(udp->timer);
    check_again(udp->job);
}

static void set_timer(struct udp *udp, uint64_t wait)
{
    if (!udp->timer)
        udp->timer = resend_new(udp->job->loop, ask_again, udp);
    resend_start(udp->timer, wait);
}

/* Whether the run need not ask: it has ended then. */
static bool is_known(struct udp *udp, struct check_job *job)
{
    int late = udp->late;
    uint64_t wait;
    udp->late = 0;
    if (late && uv_hrtime() - udp->late_at < LATE_MAX * MS) {
        datagram_end(job, "receive", late);
        return true;
    }
    if (silence_may_ask(&udp->silence, &wait))
        return false;
    set_timer(udp, wait);
    udp->running = false;
    job->reason = REASON_REFUSED;
    if (wait > SOON)
        check_fail(job, "the port was unreachable, and is asked again when it is its turn");
    else
        check_end(job, CHECK_UNDECIDED, CHECK_WEIGHT_NONE, NULL);
    return true;
}

static void udp_start(struct check_job *job)
{
    struct udp *udp = job->parameters;
    if (udp->poller)
        health_watch_close(job->poller, &udp->watch);
    udp->job = job;
    udp->poller = job->poller;
    udp->silence.all = job->silences;
    udp->silence.address = &job->target->address;
    udp->watch = (struct health_watch){.fd = -1, .ready = replied, .arg = udp};
    udp->running = true;
    job->phase = "waiting for a reply";
    resend_stop(udp->timer);
    if (!udp->require_reply && is_known(udp, job))
        return;
    udp->sending = true;
    if (!datagram_open(job, &udp->watch) ||
        !datagram_send(job, &udp->watch, udp->payload, udp->size))
        return;
    udp->sending = false;
    silence_sent(&udp->silence);
}

/* At the time-out, or as an error ends the run. */
static void udp_cancel(struct check_job *job)
{
    struct udp *udp = job->parameters;
    uint64_t wait = 0;
    udp->running = false;
    if (udp->sending)
        silence_broken(&udp->silence, false);
    else if (!udp->require_reply && udp->silence.since)
        job->silence = silence_counts(&udp->silence, &wait) ? CHECK_PASSED : CHECK_UNDECIDED;
    udp->sending = false;
    if (job->silence == CHECK_PASSED)
        udp->silence.refused = false;
    if (wait)
        set_timer(udp, wait);
    if (job->silence == CHECK_FAILED || uv_hrtime() - udp->silence.sent >= SILENCE_LEAST_MS * MS)
        health_watch_close(job->poller, &udp->watch);
}

static void udp_free(void *parameters)
{
    struct udp *udp = parameters;
    if (udp->poller)
        health_watch_close(udp->poller, &udp->watch);
    silence_forget(&udp->silence);
    resend_free(udp->timer);
    free(udp->payload);
    free(udp->reply);
    free(udp->mask);
    free(udp);
}

static enum outcome udp_parse(const struct lyd_node *config, struct check_target *target,
                              void **parameters, struct error *err)
{
    const char *reply = leaf_value(config, "require-reply");
    struct udp *udp = *parameters = xcalloc(1, sizeof(*udp));
    if (!octets_from_hex(leaf_value(config, "payload"), &udp->payload, NULL, &udp->size) ||
        (reply && !octets_from_hex(reply, &udp->reply, &udp->mask, &udp->reply_size)))
        return fail_memory(err);
    udp->require_reply = reply;
    udp->min = leaf_number(config, "min-reply-length");
    udp->max = leaf_number(config, "max-reply-length");
    return DONE;
}

const struct checker udp_checker = {
    .name = "udp",
    .in_agent = true,
    .parse = udp_parse,
    .free_parameters = udp_free,
    .start = udp_start,
    .cancel = udp_cancel,
};
