/*
 * RADIUS: a login, or the question whether the server is there (Status-Server). Forged answers are
 * passed over, as RFC 2865 wants it; then the time-out says so.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#include "agent/datastore/entry.h"
#include "backends/health/checkers/checkers.h"
#include "backends/health/io/credentials.h"
#include "backends/health/io/datagram.h"
#include "backends/health/io/resend.h"
#include "backends/health/messages/radius_packet.h"

/* When a request is sent again for the first time, in milliseconds. */
#define PAUSE 1000

struct radius {
    char *secret, *username, *password, *nas_identifier; /* username: or NULL */
    struct resend *resend;                               /* NULL before the first run */
    struct check_job *job;                               /* while it runs */
};

struct radius_run {
    struct health_watch watch;
    unsigned char authenticator[RADIUS_AUTHENTICATOR];
    uint8_t identifier;
};

static struct radius_request request_of(const struct check_job *job)
{
    const struct radius *radius = job->parameters;
    const struct radius_run *run = job->state;
    return (struct radius_request){
        .secret = radius->secret,
        .username = radius->username,
        .password = radius->password,
        .nas_identifier = radius->nas_identifier,
        .identifier = run->identifier,
        .authenticator = run->authenticator,
    };
}

static void close_run(struct check_job *job)
{
    struct radius *radius = job->parameters;
    struct radius_run *run = job->state;
    resend_stop(radius->resend);
    health_watch_close(job->poller, &run->watch);
}

static void judge(struct check_job *job, enum radius_answer answer)
{
    switch (answer) {
    case RADIUS_FORGED:
        job->phase = "only answers came that were not made with the secret";
        job->reason = REASON_WRONG_ANSWER;
        break;
    case RADIUS_ACCEPTED:
        close_run(job);
        check_pass(job);
        break;
    case RADIUS_REJECTED:
        check_abort(job, "the login was rejected");
        break;
    case RADIUS_CHALLENGED:
        check_abort(job, "the server asks for more than a password");
        break;
    case RADIUS_OTHER:
        check_abort(job, "the answer is of another kind");
        break;
    }
}

static void answered(struct health_watch *watch, uint32_t events)
{
    struct check_job *job = watch->arg;
    const struct radius_request request = request_of(job);
    unsigned char answer[RADIUS_SIZE];
    ssize_t size = datagram_receive(job, watch, answer, sizeof(answer));
    if (size >= 0)
        judge(job, radius_read_answer(&request, answer, (size_t)size));
}

/* @return Whether it was sent; if not, the run has ended. */
static bool send_request(struct check_job *job)
{
    const struct radius_run *run = job->state;
    const struct radius_request request = request_of(job);
    unsigned char packet[RADIUS_SIZE];
    size_t size = radius_make_request(&request, packet);
    if (size)
        return datagram_send(job, &run->watch, packet, size);
    check_abort_errno(job, "send", ENOMEM);
    return false;
}

static void send_again(void *arg)
{
    send_request(((struct radius *)arg)->job);
}

static void radius_start(struct check_job *job)
{
    struct radius *radius = job->parameters;
    struct radius_run *run = job->state;
    run->watch = (struct health_watch){.fd = -1, .ready = answered, .arg = job};
    radius->job = job;
    job->phase = "waiting for the answer";
    if (!radius->resend)
        radius->resend = resend_new(job->loop, send_again, radius);
    if (getrandom(&run->identifier, 1, 0) < 0 ||
        getrandom(run->authenticator, sizeof(run->authenticator), 0) < 0)
        check_abort_errno(job, "send", errno);
    else if (datagram_open(job, &run->watch) && send_request(job))
        resend_start(radius->resend, PAUSE);
}

static void radius_free(void *parameters)
{
    struct radius *radius = parameters;
    resend_free(radius->resend);
    credentials_free(radius->secret);
    credentials_free(radius->password);
    free(radius->username);
    free(radius->nas_identifier);
    free(radius);
}

static enum outcome radius_parse(const struct lyd_node *config, struct check_target *target,
                                 void **parameters, struct error *err)
{
    struct radius *radius = *parameters = xcalloc(1, sizeof(*radius));
    enum outcome outcome = credentials_copy(config, "secret", "secret-file", &radius->secret, err);
    if (outcome == DONE)
        outcome = credentials_copy(config, "password", "password-file", &radius->password, err);
    if (outcome != DONE)
        return outcome;
    if (!*radius->secret)
        return check_refuse(config, "secret-file", err, "The secret must not be empty.");
    if (strlen(radius->password) > 128)
        return check_refuse(config, "password", err, "RADIUS allows 128 octets at most.");
    radius->nas_identifier = xstrdup(leaf_value(config, "nas-identifier"));
    radius->username = xstrdup(leaf_value(config, "username"));
    return DONE;
}

const struct checker radius_checker = {
    .name = "radius",
    .state = sizeof(struct radius_run),
    .parse = radius_parse,
    .free_parameters = radius_free,
    .start = radius_start,
    .cancel = close_run,
};
