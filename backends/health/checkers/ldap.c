/*
 * LDAP: StartTLS where it is wanted, a login, which may be nobody's, and a search. It is not
 * libcurl's: that closes a socket which libldap has closed already, and which may be another
 * thread's by then.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/health/checkers/checkers.h"
#include "backends/health/io/blocking.h"
#include "backends/health/io/blocking_stream.h"
#include "backends/health/io/credentials.h"
#include "backends/health/io/pattern.h"
#include "backends/health/messages/ldap_message.h"
#include "backends/health/messages/ldap_request.h"

/* So many bytes of a search's result are examined. */
#define FOUND_MAX 65536

/* The limit on all answers of a run, in bytes. */
#define TOTAL_MAX ((size_t)2 * LDAP_MESSAGE_MAX)

/* The first size of the buffer for answers. */
#define ANSWER_ROOM 4096

/* The requests, by the numbers of their messages. */
enum stage { STARTTLS = 1, LOGIN, SEARCH, UNBIND };

struct ldap {
    struct blocking *blocking;
    struct tls_client *tls; /* NULL without TLS. */
    bool starttls;
    unsigned char *requests[UNBIND];
    size_t sizes[UNBIND];
    struct pattern *expect;
};

struct ldap_run {
    struct check_job *job;
    const struct ldap *ldap;
    struct blocking_stream stream;
    unsigned char *answer; /* The bytes from `taken` to `got` are not parsed yet. */
    size_t room, got, taken;
    size_t total;
    struct ldap_message message; /* The last one. It points into `answer`. */
    char *found;                 /* The entries as text, if the check has `expect`. */
    size_t found_size;
};

/* Each function of a run returns whether the run goes on. */

static bool end_failed(const struct ldap_run *run, const char *fault)
{
    check_fail(run->job, "%s", fault);
    return false;
}

static bool end_refused(const struct ldap_run *run, const char *what,
                        const struct ldap_result *result)
{
    const char *name = ldap_result_name(result->code);
    check_fail(run->job, "%s: result %u%s%s%s%s%s", what, result->code, name ? " (" : "",
               name ? name : "", name ? ")" : "", *result->text ? ": " : "", result->text);
    return false;
}

static bool receive_more(struct ldap_run *run)
{
    if (run->total > TOTAL_MAX)
        return end_failed(run, "the answer is too long");
    run->got -= run->taken;
    memmove(run->answer, run->answer + run->taken, run->got);
    run->taken = 0;
    if (run->got == run->room) {
        unsigned char *answer = realloc(run->answer, 2 * run->room);
        if (!answer) {
            check_end(run->job, CHECK_UNABLE, CHECK_WEIGHT_NONE, "no memory for the answer");
            return false;
        }
        run->answer = answer;
        run->room *= 2;
    }
    const ssize_t got =
        blocking_stream_receive(&run->stream, run->answer + run->got, run->room - run->got);
    if (got < 0)
        return false;
    run->got += (size_t)got;
    run->total += (size_t)got;
    return got || end_failed(run, "the connection was closed before the answer came");
}

static bool read_message(struct ldap_run *run)
{
    do {
        switch (ldap_message_read(run->answer + run->taken, run->got - run->taken, &run->message)) {
        case LDAP_WRONG:
            return end_failed(run, "the answer is not LDAP");
        case LDAP_WHOLE:
            run->taken += run->message.size;
            return true;
        case LDAP_MORE:
            break;
        }
    } while (receive_more(run));
    return false;
}

static bool read_answer(struct ldap_run *run, enum stage stage)
{
    struct ldap_result result;
    if (!read_message(run))
        return false;
    if (!run->message.number && run->message.operation == LDAP_EXTENDED_RESPONSE &&
        ldap_result_read(&run->message, &result))
        return end_refused(run, "the server goes away", &result);
    return run->message.number == (unsigned)stage ||
           end_failed(run, "the answer is to another request");
}

/* Send a request, and read its first answer. */
static bool ask(struct ldap_run *run, enum stage stage, const char *phase)
{
    if (!blocking_stream_send(&run->stream, run->ldap->requests[stage], run->ldap->sizes[stage]))
        return false;
    blocking_set_phase(phase);
    return read_answer(run, stage);
}

static bool ask_for_tls(struct ldap_run *run)
{
    struct ldap_result result;
    if (!ask(run, STARTTLS, "waiting for the answer to StartTLS"))
        return false;
    if (!ldap_starttls_read(&run->message, &result))
        return end_failed(run, "StartTLS: the answer is another one's");
    if (result.code)
        return end_refused(run, "StartTLS is refused", &result);
    /* Anybody on the way could have added further bytes. */
    return run->got == run->taken || end_failed(run, "StartTLS: something follows the answer");
}

static bool log_in(struct ldap_run *run)
{
    struct ldap_result result;
    if (!ask(run, LOGIN, "logging in"))
        return false;
    if (run->message.operation != LDAP_BIND_RESPONSE || !ldap_result_read(&run->message, &result))
        return end_failed(run, "login: the answer is another one's");
    return !result.code || end_refused(run, "login denied", &result);
}

static bool take_entry(struct ldap_run *run)
{
    const size_t room = run->found ? FOUND_MAX - run->found_size : 0;
    size_t size = 0;
    if (!ldap_entry_print(&run->message, room ? run->found + run->found_size : NULL, room, &size))
        return end_failed(run, "search: an entry is damaged");
    run->found_size += size < room ? size : room;
    return true;
}

static bool take_end_of_search(const struct ldap_run *run, bool has_entry)
{
    struct ldap_result result;
    if (run->message.operation != LDAP_SEARCH_DONE || !ldap_result_read(&run->message, &result))
        return end_failed(run, "search: the answer is another one's");
    if (result.code != LDAP_SUCCESS && result.code != LDAP_SIZE_LIMIT)
        return end_refused(run, "LDAP search", &result);
    return has_entry || end_failed(run, "no entry is found");
}

static bool search(struct ldap_run *run)
{
    bool has_entry = false;
    if (!ask(run, SEARCH, "waiting for what is found"))
        return false;
    do {
        if (run->message.operation == LDAP_REFERENCE || run->message.operation == LDAP_INTERMEDIATE)
            continue;
        if (run->message.operation != LDAP_ENTRY)
            return take_end_of_search(run, has_entry);
        if (!take_entry(run))
            return false;
        has_entry = true;
        if ((run->found ? run->found_size : run->total) >= FOUND_MAX)
            return true; /* The rest is not worth the wait. */
    } while (read_answer(run, SEARCH));
    return false;
}

static bool match_entries(const struct ldap_run *run)
{
    const enum pattern_match match = pattern_match(run->ldap->expect, run->found, run->found_size);
    if (match == PATTERN_TOO_MUCH)
        return end_failed(run, "the regular expression takes too long");
    return match == PATTERN_YES || end_failed(run, "what is found does not match");
}

static void talk(struct check_job *job)
{
    static const unsigned char unbind[] = {0x30, 5, 0x02, 1, UNBIND, 0x42, 0}; /* RFC 4511, 4.3 */
    const struct ldap *ldap = job->parameters;
    struct ldap_run run = {.job = job,
                           .ldap = ldap,
                           .answer = xmalloc(ANSWER_ROOM),
                           .room = ANSWER_ROOM,
                           .found = ldap->expect ? xmalloc(FOUND_MAX) : NULL};
    if (blocking_stream_open(&run.stream, job) && (!ldap->starttls || ask_for_tls(&run)) &&
        (!ldap->tls || blocking_stream_secure(&run.stream, ldap->tls))) {
        if (log_in(&run) && search(&run) && (!ldap->expect || match_entries(&run)))
            check_pass(job);
        blocking_stream_send_farewell(&run.stream, unbind, sizeof(unbind));
    }
    blocking_stream_close(&run.stream);
    free(run.answer);
    free(run.found);
}

static void ldap_free(void *parameters)
{
    struct ldap *ldap = parameters;
    for (size_t i = 0; i < UNBIND; i++) {
        if (ldap->requests[i])
            explicit_bzero(ldap->requests[i], ldap->sizes[i]); /* there is a password in one */
        free(ldap->requests[i]);
    }
    tls_client_free(ldap->tls);
    pattern_free(ldap->expect);
    free(ldap);
}

/* What is configured. */

static void keep(struct ldap *ldap, enum stage stage, const struct ldap_request *request)
{
    ldap->requests[stage] = xmemdup(request->data, request->size);
    ldap->sizes[stage] = request->size;
}

static enum outcome parse_login(struct ldap *ldap, const struct lyd_node *config, struct error *err)
{
    const char *name = leaf_value_or(config, "username", "");
    char password[SECRET_SIZE];
    struct ldap_request request;
    enum outcome outcome = credentials_secret(config, "password", "password-file", password, err);
    if (outcome == DONE && !ldap_request_bind(&request, LOGIN, name, password))
        outcome = fail_memory(err);
    if (outcome == DONE)
        keep(ldap, LOGIN, &request);
    explicit_bzero(password, sizeof(password));
    explicit_bzero(&request, sizeof(request));
    return outcome;
}

static enum outcome parse_search(struct ldap *ldap, const struct lyd_node *config,
                                 struct error *err)
{
    const char *scope = leaf_value(config, "scope");
    struct ldap_request request;
    enum ldap_scope value = !strcmp(scope, "one")   ? LDAP_ONE
                            : !strcmp(scope, "sub") ? LDAP_SUB
                                                    : LDAP_BASE;
    if (!ldap_request_search(&request, SEARCH, leaf_value(config, "base"), value,
                             leaf_value(config, "filter")))
        return check_refuse(config, "filter", err, "This is no filter of LDAP (RFC 4515).");
    keep(ldap, SEARCH, &request);
    return DONE;
}

static enum outcome parse_tls(struct ldap *ldap, const struct lyd_node *config,
                              const struct check_target *target, struct error *err)
{
    const char *tls = leaf_value(config, "tls");
    struct ldap_request request;
    ldap->starttls = !strcmp(tls, "starttls");
    if (!strcmp(tls, "none"))
        return DONE;
    ldap->tls = tls_client_new(config, target);
    if (!ldap_request_starttls(&request, STARTTLS))
        return fail_memory(err);
    keep(ldap, STARTTLS, &request);
    return DONE;
}

static enum outcome ldap_parse(const struct lyd_node *config, struct check_target *target,
                               void **parameters, struct error *err)
{
    struct ldap *ldap = *parameters = xcalloc(1, sizeof(*ldap));
    enum outcome outcome = parse_tls(ldap, config, target, err);
    ldap->blocking =
        blocking_new(talk, ldap_free, ldap->tls ? tls_settings_new(config, false) : NULL);
    if (outcome == DONE)
        outcome = parse_login(ldap, config, err);
    if (outcome == DONE)
        outcome = parse_search(ldap, config, err);
    return outcome == DONE ? pattern_parse(config, "expect", &ldap->expect, err) : outcome;
}

const struct checker ldap_checker = {
    .name = "ldap",
    .parse = ldap_parse,
    .free_parameters = blocking_free,
    .start = blocking_start,
    .cancel = blocking_cancel,
};
