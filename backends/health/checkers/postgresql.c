/*
 * PostgreSQL: a login by libpq, and a query. The dialogue runs on a thread. It still uses the
 * calls that return for each wait, to learn the socket and to limit what the server sends.
 */
#include <errno.h>
#include <libpq-fe.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/entry.h"
#include "backends/health/checkers/checkers.h"
#include "backends/health/checkers/sql_login.h"
#include "backends/health/io/received.h"
#include "base/ip_address.h"
#include "base/library.h"
#include "distribution.h"

/* What is called of libpq, which is opened when the first check needs it. */
#define LIBPQ_FUNCTIONS(X)                                                                         \
    X(libpq, PQconnectStartParams)                                                                 \
    X(libpq, PQconnectPoll)                                                                        \
    X(libpq, PQconnectionNeedsPassword)                                                            \
    X(libpq, PQstatus)                                                                             \
    X(libpq, PQsocket)                                                                             \
    X(libpq, PQerrorMessage)                                                                       \
    X(libpq, PQsetErrorVerbosity)                                                                  \
    X(libpq, PQsetNoticeReceiver)                                                                  \
    X(libpq, PQsslStruct)                                                                          \
    X(libpq, PQsendQuery)                                                                          \
    X(libpq, PQsetSingleRowMode)                                                                   \
    X(libpq, PQconsumeInput)                                                                       \
    X(libpq, PQisBusy)                                                                             \
    X(libpq, PQgetResult)                                                                          \
    X(libpq, PQresultStatus)                                                                       \
    X(libpq, PQresultErrorField)                                                                   \
    X(libpq, PQtransactionStatus)                                                                  \
    X(libpq, PQclear)                                                                              \
    X(libpq, PQfinish)

static struct {
    LIBPQ_FUNCTIONS(LIBRARY_MEMBER)
} libpq;

static const struct library_function functions[] = {LIBPQ_FUNCTIONS(LIBRARY_FUNCTION){NULL, NULL}};

static struct library library = {
    .file = "libpq.so.5", .package = NORIA_PACKAGE_LIBPQ, .functions = functions};

static bool has_too_much(const PGconn *connection)
{
    return health_bytes_received(libpq.PQsocket(connection)) > SQL_RECEIVED_MAX_MIB << 20;
}

static bool wait_for_server(const PGconn *connection, short events)
{
    return blocking_wait(events) && !has_too_much(connection);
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
static void end_with_its_error(struct check_job *job, const PGconn *connection)
{
    char error[CHECK_ERROR_SIZE];
    const char *message = libpq.PQerrorMessage(connection), *begin = strstr(message, " failed: ");
    bool ours = strstr(message, "could not create socket") || strstr(message, "out of memory");
    snprintf(error, sizeof(error), "%s", begin ? begin + strlen(" failed: ") : message);
    error[strcspn(error, "\n")] = '\0';
    int network = errno_of(error);
    if (has_too_much(connection))
        check_fail(job, "the server's answer is longer than %d MiB", SQL_RECEIVED_MAX_MIB);
    else if (network)
        check_end_network(job, "connect", network);
    else
        check_end(job, ours ? CHECK_UNABLE : CHECK_FAILED, CHECK_WEIGHT_NONE, "%s", error);
}

/* What counts of a PGresult. */
struct result {
    ExecStatusType status;      /* PGRES_FATAL_ERROR also if there is no result. */
    bool needs_own_transaction; /* The statement cannot follow another one in a transaction. */
};

static struct result read_result(PGconn *connection)
{
    while (libpq.PQisBusy(connection))
        if (!wait_for_server(connection, POLLIN) || !libpq.PQconsumeInput(connection))
            return (struct result){.status = PGRES_FATAL_ERROR};
    PGresult *next = libpq.PQgetResult(connection);
    const char *code = libpq.PQresultErrorField(next, PG_DIAG_SQLSTATE);
    const struct result result = {.status = libpq.PQresultStatus(next),
                                  .needs_own_transaction =
                                      code && (!strcmp(code, "25001") || !strcmp(code, "2D000"))};
    libpq.PQclear(next);
    return result;
}

/* Send a query. @return The status of its first result. */
static ExecStatusType ask(PGconn *connection, const char *query)
{
    const bool sent = libpq.PQsendQuery(connection, query) && libpq.PQsetSingleRowMode(connection);
    return sent ? read_result(connection).status : PGRES_FATAL_ERROR;
}

/*
 * Like ask(), but the server ends the query in time, although it does not notice that its client
 * has left. A shorter limit of the account stays. If the limit is refused, the query runs without.
 *
 * The statements of one message form one transaction, with which the limit ends. So a pooled
 * session stays as it was. PgBouncer would refuse an option at the login, and in statement pooling
 * a BEGIN.
 */
static ExecStatusType ask_with_limit(PGconn *connection, const char *query, unsigned milliseconds)
{
    AUTO_FREE char *limited =
        xformat("SELECT set_config('statement_timeout', '%u', true) WHERE "
                "current_setting('statement_timeout')::interval NOT BETWEEN '1ms' AND '%ums'; %s",
                milliseconds, milliseconds, query);
    ExecStatusType status = ask(connection, limited);
    if (status == PGRES_SINGLE_TUPLE)
        status = read_result(connection).status;
    if (status == PGRES_TUPLES_OK) {
        const struct result first = read_result(connection);
        if (!first.needs_own_transaction)
            return first.status;
    }
    read_result(connection); /* After an error, the server says that it is ready, or hangs up. */
    const bool ready = libpq.PQtransactionStatus(connection) == PQTRANS_IDLE;
    return ready ? ask(connection, query) : PGRES_FATAL_ERROR;
}

static void run_query(struct check_job *job, PGconn *connection, const char *query)
{
    blocking_set_phase("waiting for the query's answer");
    /* SHOW waits for no lock, and poolers know their own SHOW commands only if those come alone. */
    const ExecStatusType status =
        sql_after_keyword(query, "SHOW")
            ? ask(connection, query)
            : ask_with_limit(connection, query, job->timeout + SQL_LIMIT_MARGIN_MS);
    if (status == PGRES_SINGLE_TUPLE)
        check_pass(job);
    else if (status == PGRES_TUPLES_OK || status == PGRES_COMMAND_OK)
        check_fail(job, "the query gives no row");
    else
        end_with_its_error(job, connection);
    for (int i = 0; i < SQL_ROWS_MAX && read_result(connection).status != PGRES_FATAL_ERROR; i++)
        continue;
}

/* libpq compares the name only if it has read the authorities itself. */
static bool is_verified(PGconn *connection, const char *host)
{
    const SSL *ssl = libpq.PQsslStruct(connection, "OpenSSL");
    X509 *certificate = ssl ? SSL_get0_peer_certificate(ssl) : NULL;
    return certificate && SSL_get_verify_result(ssl) == X509_V_OK &&
           (X509_check_ip_asc(certificate, host, 0) == 1 ||
            X509_check_host(certificate, host, 0, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS, NULL) == 1);
}

/*
 * Whether the server has asked for a password, or refused the login (SQLSTATE class 28). A server
 * that starts or stops refuses a client before that. libpq gives the SQLSTATE of a login only in a
 * verbose message: "FATAL:  28000: ...".
 */
static bool wants_account(const PGconn *connection)
{
    return libpq.PQconnectionNeedsPassword(connection) ||
           strstr(libpq.PQerrorMessage(connection), ":  28");
}

/* @return Whether the login has succeeded; if not, the run has ended. */
static bool log_in(struct check_job *job, PGconn *connection, const char *host)
{
    const struct sql_login *login = job->parameters;
    PostgresPollingStatusType status = PGRES_POLLING_WRITING;
    blocking_set_phase("logging in");
    if (!blocking_set_socket(libpq.PQsocket(connection))) {
        check_end_errno(job, "socket", errno);
        return false;
    }
    while (status != PGRES_POLLING_OK) {
        if (libpq.PQstatus(connection) == CONNECTION_BAD ||
            !wait_for_server(connection, status == PGRES_POLLING_READING ? POLLIN : POLLOUT)) {
            if (!login->username && wants_account(connection))
                check_pass(job);
            else
                end_with_its_error(job, connection);
            return false;
        }
        const bool securing = libpq.PQstatus(connection) == CONNECTION_SSL_STARTUP;
        status = libpq.PQconnectPoll(connection);
        /* After the handshake, libpq returns before it sends the user's name. */
        const bool secured = securing && libpq.PQstatus(connection) == CONNECTION_MADE;
        if (login->verify && (secured || status == PGRES_POLLING_OK) &&
            !is_verified(connection, host)) {
            check_fail(job, "the server's certificate does not match host name \"%s\"", host);
            return false;
        }
    }
    return true;
}

/*
 * All that libpq could otherwise take from the environment or the home folder is said. The
 * certificates come from tls_settings.h.
 */
static PGconn *start_connection(const struct check_job *job, const char *address, const char *host)
{
    const struct sql_login *login = job->parameters;
    const char *user = login->username ? login->username : "postgres";
    char port[8];
    snprintf(port, sizeof(port), "%u", socket_address_port(&job->target->address));
    const struct {
        const char *name, *value;
    } settings[] = {
        {"hostaddr", address},
        {"host", host},
        {"port", port},
        {"user", user},
        {"password", login->password},
        {"passfile", TLS_NO_FILE},
        {"dbname", login->database ? login->database : user},
        {"application_name", "noria"},
        {"client_encoding", "UTF8"},
        {"options", ""},
        {"gssencmode", "disable"},
        {"target_session_attrs", "any"},
        {"sslmode", login->tls ? "require" : "disable"},
        {"sslrootcert", TLS_NO_FILE},
        {"sslcert", TLS_NO_FILE},
        {"sslkey", TLS_NO_FILE},
        {"sslcrl", TLS_NO_FILE},
    };
    const char *names[COUNT(settings) + 1] = {NULL}, *values[COUNT(settings) + 1] = {NULL};
    for (size_t i = 0; i < COUNT(settings); i++) {
        names[i] = settings[i].name;
        values[i] = settings[i].value;
    }
    return allocated(libpq.PQconnectStartParams(names, values, 0));
}

static void ignore(void *arg, const PGresult *result)
{
}

static void talk(struct check_job *job)
{
    const struct sql_login *login = job->parameters;
    char address[INET6_ADDRSTRLEN];
    check_address_text(&job->target->address, address);
    const char *host = login->server_name ? login->server_name : address;
    PGconn *connection = start_connection(job, address, host);
    libpq.PQsetNoticeReceiver(connection, ignore, NULL);
    if (!login->username)
        libpq.PQsetErrorVerbosity(connection, PQERRORS_VERBOSE);
    if (log_in(job, connection, host)) {
        if (login->query)
            run_query(job, connection, login->query);
        else
            check_pass(job);
    }
    libpq.PQfinish(connection);
}

static enum outcome postgresql_parse(const struct lyd_node *config, struct check_target *target,
                                     void **parameters, struct error *err)
{
    const enum outcome outcome = check_refuse_source(config, target, false, err);
    return outcome == DONE ? sql_login_parse(config, talk, parameters, err) : outcome;
}

const struct checker postgresql_checker = {
    .name = "postgresql",
    .straight = true,
    .library = &library,
    .parse = postgresql_parse,
    .free_parameters = blocking_free,
    .start = blocking_start,
    .cancel = blocking_cancel,
};
