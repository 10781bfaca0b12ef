/*
 * NNTP (RFC 3977): the greeting, TLS where it is wanted (RFC 4642), a login (RFC 4643), a group,
 * and the farewell.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/health/checkers/checkers.h"
#include "backends/health/io/blocking.h"
#include "backends/health/io/blocking_stream.h"
#include "backends/health/io/credentials.h"
#include "base/string_match.h"

#define ANSWER_MAX 1024

struct nntp {
    struct blocking *blocking;
    struct tls_client *tls; /* NULL without TLS. */
    bool starttls;
    char *user, *password, *group; /* Each may be NULL. */
};

struct nntp_run {
    struct blocking_stream stream;
    char line[ANSWER_MAX]; /* The last answer, without its line end. */
    bool is_followed;      /* More has come after that line. */
};

/* Each function of a run returns whether the run goes on. */

static bool read_line(struct nntp_run *run, const char *what)
{
    char *end = NULL;
    size_t size = 0;
    blocking_set_phase("waiting for the answer");
    while (!end && size < ANSWER_MAX) {
        const ssize_t got =
            blocking_stream_receive(&run->stream, run->line + size, ANSWER_MAX - size);
        if (!got)
            check_fail(run->stream.job, "%s: the connection was closed before the answer matched",
                       what);
        if (got <= 0)
            return false;
        end = memchr(run->line + size, '\n', (size_t)got);
        size += (size_t)got;
    }
    if (!end) {
        check_fail(run->stream.job, "%s: the answer does not match", what);
        return false;
    }
    run->is_followed = end + 1 < run->line + size;
    *end = '\0';
    run->line[strcspn(run->line, "\r")] = '\0';
    return true;
}

static bool expect_code(struct nntp_run *run, const char *what, const char *code)
{
    if (starts_with(run->line, code))
        return true;
    check_fail(run->stream.job, "%s: %.99s", what, run->line);
    blocking_stream_send_farewell(&run->stream, "QUIT\r\n", strlen("QUIT\r\n"));
    return false;
}

/* @param argument May be NULL. No message shows it. */
static bool ask(struct nntp_run *run, const char *command, const char *argument, const char *code)
{
    char *request = argument ? xformat("%s %s\r\n", command, argument) : xformat("%s\r\n", command);
    const bool sent = blocking_stream_send(&run->stream, request, strlen(request));
    credentials_free(request);
    return sent && read_line(run, command) && expect_code(run, command, code);
}

/* With 201, the server only forbids posting. */
static bool hear_greeting(struct nntp_run *run)
{
    return read_line(run, "the greeting") &&
           (starts_with(run->line, "201") || expect_code(run, "the greeting", "200"));
}

static bool begin_session(struct nntp_run *run, const struct nntp *nntp)
{
    if (!nntp->tls)
        return hear_greeting(run);
    if (!nntp->starttls)
        return blocking_stream_secure(&run->stream, nntp->tls) && hear_greeting(run);
    if (!hear_greeting(run) || !ask(run, "STARTTLS", NULL, "382"))
        return false;
    if (run->is_followed) { /* Anybody on the way could have added that. */
        check_fail(run->stream.job, "STARTTLS: something follows the answer");
        return false;
    }
    return blocking_stream_secure(&run->stream, nntp->tls);
}

static bool log_in(struct nntp_run *run, const struct nntp *nntp)
{
    if (!nntp->password)
        return ask(run, "AUTHINFO USER", nntp->user, "281");
    return ask(run, "AUTHINFO USER", nntp->user, "381") &&
           ask(run, "AUTHINFO PASS", nntp->password, "281");
}

/* Only TLS needs the answer, which may be the first sign that the server accepts the handshake. */
static bool quit(struct nntp_run *run, const struct nntp *nntp)
{
    if (nntp->tls)
        return ask(run, "QUIT", NULL, "205");
    blocking_stream_send_farewell(&run->stream, "QUIT\r\n", strlen("QUIT\r\n"));
    return true;
}

static void talk(struct check_job *job)
{
    const struct nntp *nntp = job->parameters;
    struct nntp_run run;
    if (blocking_stream_open(&run.stream, job) && begin_session(&run, nntp) &&
        (!nntp->user || log_in(&run, nntp)) &&
        (!nntp->group || ask(&run, "GROUP", nntp->group, "211")) && quit(&run, nntp))
        check_pass(job);
    blocking_stream_close(&run.stream);
}

static void nntp_free(void *parameters)
{
    struct nntp *nntp = parameters;
    tls_client_free(nntp->tls);
    free(nntp->user);
    credentials_free(nntp->password);
    free(nntp->group);
    free(nntp);
}

static enum outcome nntp_parse(const struct lyd_node *config, struct check_target *target,
                               void **parameters, struct error *err)
{
    char password[SECRET_SIZE];
    struct nntp *nntp = *parameters = xcalloc(1, sizeof(*nntp));
    nntp->tls = leaf_is(config, "tls", "none") ? NULL : tls_client_new(config, target);
    nntp->blocking =
        blocking_new(talk, nntp_free, nntp->tls ? tls_settings_new(config, false) : NULL);
    nntp->starttls = leaf_is(config, "tls", "starttls");
    nntp->user = xstrdup(leaf_value(config, "username"));
    nntp->group = xstrdup(leaf_value(config, "group"));
    enum outcome outcome = credentials_secret(config, "password", "password-file", password, err);
    if (outcome == DONE && strpbrk(password, "\r\n"))
        outcome = check_refuse(config, "password", err, "The password must be one line.");
    if (outcome == DONE && *password)
        nntp->password = xstrdup(password);
    explicit_bzero(password, sizeof(password));
    return outcome;
}

const struct checker nntp_checker = {
    .name = "nntp",
    .parse = nntp_parse,
    .free_parameters = blocking_free,
    .start = blocking_start,
    .cancel = blocking_cancel,
};
