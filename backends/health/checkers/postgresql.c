/*
 * PostgreSQL: a login by libpq, which never blocks, and a query.
 */
#include <errno.h>
#include <libpq-fe.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>

#include "agent/datastore/entry.h"
#include "backends/health/checkers/checkers.h"
#include "backends/health/checkers/sql_login.h"
#include "backends/health/io/poller.h"
#include "backends/health/io/received.h"
#include "base/ip_address.h"
#include "base/library.h"
#include "distribution.h"

/* What is called of libpq, which is opened when the first check needs it. */
#define LIBPQ_FUNCTIONS(X)                                                                         \
    X(libpq, PQconnectStartParams)                                                                 \
    X(libpq, PQconnectPoll)                                                                        \
    X(libpq, PQstatus)                                                                             \
    X(libpq, PQsocket)                                                                             \
    X(libpq, PQerrorMessage)                                                                       \
    X(libpq, PQsetNoticeReceiver)                                                                  \
    X(libpq, PQsetnonblocking)                                                                     \
    X(libpq, PQsendQuery)                                                                          \
    X(libpq, PQsetSingleRowMode)                                                                   \
    X(libpq, PQflush)                                                                              \
    X(libpq, PQconsumeInput)                                                                       \
    X(libpq, PQisBusy)                                                                             \
    X(libpq, PQgetResult)                                                                          \
    X(libpq, PQresultStatus)                                                                       \
    X(libpq, PQclear)                                                                              \
    X(libpq, PQfinish)

static struct {
    LIBPQ_FUNCTIONS(LIBRARY_MEMBER)
} libpq;

static const struct library_function functions[] = {LIBPQ_FUNCTIONS(LIBRARY_FUNCTION){NULL, NULL}};

static struct library library = {
    .file = "libpq.so.5", .package = NORIA_PACKAGE_LIBPQ, .functions = functions};

/* A file that libpq would look for in the home folder is looked for here, where none can be. */
#define NO_FILE "/dev/null/none"
#define SETTINGS 20

/* libpq keeps a message in memory until it is whole, however long the server says it is. */
#define RECEIVED_MAX_MIB 16

struct postgresql {
    struct sql_login login;
    char address[INET6_ADDRSTRLEN], port[8];
    const char *names[SETTINGS], *values[SETTINGS]; /* ended by NULL */
};

struct postgresql_run {
    struct health_watch watch;
    PGconn *connection;
    bool connected;
};

static void close_run(struct check_job *job)
{
    struct postgresql_run *run = job->state;
    health_watch_stop(job->poller, &run->watch);
    libpq.PQfinish(run->connection); /* closes the descriptor */
    run->connection = NULL;
}

/* What libpq says of connect(2) is the text of an errno, and no more. @return 0 if it is none. */
static int errno_of(const char *text)
{
    for (int error = 1; error <= EHWPOISON; error++)
        if (!strcmp(text, strerror(error)))
            return error;
    return 0;
}

/* Its messages begin with the address, which is known, and end with a new line. */
static void end_with_its_error(struct check_job *job)
{
    const struct postgresql_run *run = job->state;
    char error[CHECK_ERROR_SIZE];
    const char *message = libpq.PQerrorMessage(run->connection),
               *begin = strstr(message, " failed: ");
    bool ours = strstr(message, "could not create socket") || strstr(message, "out of memory");
    snprintf(error, sizeof(error), "%s", begin ? begin + strlen(" failed: ") : message);
    error[strcspn(error, "\n")] = '\0';
    close_run(job);
    int network = errno_of(error);
    if (network)
        check_end_network(job, "connect", network);
    else
        check_end(job, ours ? CHECK_UNABLE : CHECK_FAILED, CHECK_WEIGHT_NONE, "%s", error);
}

static void go_on(struct check_job *job);

static void ready(struct health_watch *watch, uint32_t events)
{
    go_on(watch->arg);
}

/* libpq may have closed the descriptor and opened another one, so it is watched anew each time. */
static void wait_for(struct check_job *job, uint32_t events)
{
    struct postgresql_run *run = job->state;
    run->watch =
        (struct health_watch){.fd = libpq.PQsocket(run->connection), .ready = ready, .arg = job};
    int error = health_watch_start(job->poller, &run->watch, events);
    if (!error)
        return;
    run->watch.fd = -1;
    check_abort_errno(job, "poll", error);
}

/* Look at the first result: one row is enough, and what follows is not read. */
static void judge(struct check_job *job)
{
    struct postgresql_run *run = job->state;
    PGresult *result = libpq.PQgetResult(run->connection);
    ExecStatusType status = libpq.PQresultStatus(result);
    libpq.PQclear(result);
    if (status == PGRES_SINGLE_TUPLE) {
        close_run(job);
        check_pass(job);
    } else if (status == PGRES_TUPLES_OK || status == PGRES_COMMAND_OK) {
        check_abort(job, "the query gives no row");
    } else {
        end_with_its_error(job);
    }
}

static void query(struct check_job *job)
{
    struct postgresql_run *run = job->state;
    int left = libpq.PQflush(run->connection);
    if (left < 0 || (!left && !libpq.PQconsumeInput(run->connection)))
        end_with_its_error(job);
    else if (left)
        wait_for(job, EPOLLIN | EPOLLOUT);
    else if (libpq.PQisBusy(run->connection))
        wait_for(job, EPOLLIN);
    else
        judge(job);
}

static void begin_query(struct check_job *job)
{
    const struct postgresql *postgresql = job->parameters;
    struct postgresql_run *run = job->state;
    run->connected = true;
    job->phase = "waiting for the query's answer";
    if (!postgresql->login.query) {
        close_run(job);
        check_pass(job);
    } else if (libpq.PQsetnonblocking(run->connection, 1) ||
               !libpq.PQsendQuery(run->connection, postgresql->login.query) ||
               !libpq.PQsetSingleRowMode(run->connection)) {
        end_with_its_error(job);
    } else {
        query(job);
    }
}

static void go_on(struct check_job *job)
{
    struct postgresql_run *run = job->state;
    health_watch_stop(job->poller, &run->watch);
    run->watch.fd = -1;
    if (health_bytes_received(libpq.PQsocket(run->connection)) > RECEIVED_MAX_MIB << 20) {
        check_abort(job, "the server's answer is longer than %d MiB", RECEIVED_MAX_MIB);
        return;
    }
    if (run->connected) {
        query(job);
        return;
    }
    PostgresPollingStatusType status = libpq.PQconnectPoll(run->connection);
    if (libpq.PQstatus(run->connection) != CONNECTION_STARTED)
        job->phase = "logging in";
    if (status == PGRES_POLLING_OK)
        begin_query(job);
    else if (status == PGRES_POLLING_READING)
        wait_for(job, EPOLLIN);
    else if (status == PGRES_POLLING_WRITING)
        wait_for(job, EPOLLOUT);
    else
        end_with_its_error(job);
}

static void ignore(void *arg, const PGresult *result)
{
}

static void postgresql_start(struct check_job *job)
{
    const struct postgresql *postgresql = job->parameters;
    struct postgresql_run *run = job->state;
    run->watch.fd = -1;
    run->connection = libpq.PQconnectStartParams(postgresql->names, postgresql->values, 0);
    if (!run->connection) {
        check_end_errno(job, "connect", ENOMEM);
    } else if (libpq.PQstatus(run->connection) == CONNECTION_BAD) {
        end_with_its_error(job);
    } else {
        libpq.PQsetNoticeReceiver(run->connection, ignore, NULL);
        wait_for(job, EPOLLOUT);
    }
}

static void postgresql_free(void *parameters)
{
    struct postgresql *postgresql = parameters;
    sql_login_clear(&postgresql->login);
    free(postgresql);
}

/* All that libpq could otherwise take from the environment or the home folder is said. */
static void fill_settings(struct postgresql *postgresql)
{
    const struct sql_login *login = &postgresql->login;
    const char *mode = !login->tls ? "disable" : login->verify ? "verify-full" : "require";
    const char *authorities = login->ca_file ? login->ca_file : SQL_SYSTEM_AUTHORITIES;
    const struct {
        const char *name, *value;
    } settings[] = {
        {"hostaddr", postgresql->address},
        {"host", login->server_name ? login->server_name : postgresql->address},
        {"port", postgresql->port},
        {"user", login->username},
        {"password", login->password},
        {"passfile", NO_FILE},
        {"dbname", login->database ? login->database : login->username},
        {"application_name", "noria"},
        {"client_encoding", "UTF8"},
        {"options", ""},
        {"gssencmode", "disable"},
        {"target_session_attrs", "any"},
        {"sslmode", mode},
        {"sslrootcert", login->verify ? authorities : NO_FILE},
        {"sslcert", login->certificate_file ? login->certificate_file : NO_FILE},
        {"sslkey", login->key_file ? login->key_file : NO_FILE},
        {"sslcrl", NO_FILE},
    };
    _Static_assert(COUNT(settings) < SETTINGS, "there is room");
    for (size_t i = 0; i < COUNT(settings); i++) {
        postgresql->names[i] = settings[i].name;
        postgresql->values[i] = settings[i].value;
    }
}

static enum outcome postgresql_parse(const struct lyd_node *config, struct check_target *target,
                                     void **parameters, struct error *err)
{
    struct postgresql *postgresql = *parameters = xcalloc(1, sizeof(*postgresql));
    check_address_text(&target->address, postgresql->address);
    snprintf(postgresql->port, sizeof(postgresql->port), "%u",
             socket_address_port(&target->address));
    enum outcome outcome = check_refuse_source(config, target, false, err);
    if (outcome == DONE)
        outcome = sql_login_read(&postgresql->login, config, err);
    if (outcome == DONE)
        fill_settings(postgresql);
    return outcome;
}

const struct checker postgresql_checker = {
    .name = "postgresql",
    .straight = true,
    .library = &library,
    .state = sizeof(struct postgresql_run),
    .parse = postgresql_parse,
    .free_parameters = postgresql_free,
    .start = postgresql_start,
    .cancel = close_run,
};
