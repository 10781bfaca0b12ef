/*
 * MySQL and MariaDB: a login by libmariadb, and a query. The dialogue runs on a thread.
 */
#include <errmsg.h>
#include <errno.h>
#include <mysql.h>
#include <mysqld_error.h>
#include <poll.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "agent/datastore/entry.h"
#include "backends/health/checkers/checkers.h"
#include "backends/health/checkers/sql_login.h"
#include "base/ip_address.h"
#include "base/library.h"
#include "distribution.h"

/* What is called of libmariadb, which is opened when the first check needs it. */
#define MARIADB_FUNCTIONS(X)                                                                       \
    X(mariadb, mysql_init)                                                                         \
    X(mariadb, mysql_options)                                                                      \
    X(mariadb, mysql_client_find_plugin)                                                           \
    X(mariadb, mysql_real_connect)                                                                 \
    X(mariadb, mysql_query)                                                                        \
    X(mariadb, mysql_use_result)                                                                   \
    X(mariadb, mysql_fetch_row)                                                                    \
    X(mariadb, mysql_free_result)                                                                  \
    X(mariadb, mysql_close)                                                                        \
    X(mariadb, mysql_errno)                                                                        \
    X(mariadb, mysql_error)                                                                        \
    X(mariadb, mysql_get_server_info)                                                              \
    X(mariadb, mysql_get_server_version)                                                           \
    X(mariadb, mysql_get_socket)                                                                   \
    X(mariadb, mysql_get_ssl_cipher)

static struct {
    MARIADB_FUNCTIONS(LIBRARY_MEMBER)
} mariadb;

static const struct library_function functions[] = {
    MARIADB_FUNCTIONS(LIBRARY_FUNCTION){NULL, NULL}};

static struct library library = {
    .file = "libmariadb.so.3", .package = NORIA_PACKAGE_LIBMARIADB, .functions = functions};

/* The ways to log in. None of them sends the password in clear text. */
#define PLUGINS "mysql_native_password,client_ed25519,caching_sha2_password,sha256_password,parsec"

/* MYSQL_CLIENT_AUTHENTICATION_PLUGIN, whose header includes a file that is not installed. */
#define LOGIN_PLUGIN 2

/* The first version of MySQL with the hint MAX_EXECUTION_TIME. */
#define HINT_VERSION 50708

/* Of this thread's run. The library passes no argument to wait_for_socket(). */
static _Thread_local struct {
    bool named; /* to blocking_set_socket() */
    int error;  /* why that has failed, or 0 */
} own_socket;

/* The library first calls this while it connects. @return As poll(2). */
static int wait_for_socket(my_socket fd, my_bool reads, int timeout)
{
    const bool connects = !own_socket.named;
    int error = 0;
    own_socket.named = true;
    if (connects && !blocking_set_socket(fd))
        error = own_socket.error = errno;
    else if (!blocking_wait(reads ? POLLIN : POLLOUT))
        error = ETIMEDOUT;
    else if (connects) /* The library would report EINPROGRESS. */
        getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){sizeof(error)});
    errno = error;
    return error ? -1 : 1;
}

/* The library's text ends with the errno of connect(2), in brackets. @return 0 if there is none. */
static int errno_of(MYSQL *mysql)
{
    unsigned number = mariadb.mysql_errno(mysql);
    const char *bracket = strrchr(mariadb.mysql_error(mysql), '(');
    int error = bracket && (number == CR_CONNECTION_ERROR || number == CR_CONN_HOST_ERROR)
                    ? atoi(bracket + 1)
                    : 0;
    return error == EINPROGRESS ? 0 : error;
}

static void end_with_its_error(struct check_job *job, MYSQL *mysql)
{
    unsigned number = mariadb.mysql_errno(mysql);
    int network = errno_of(mysql);
    bool ours =
        number == CR_SOCKET_CREATE_ERROR || number == CR_IPSOCK_ERROR || number == CR_OUT_OF_MEMORY;
    if (own_socket.error)
        check_end_errno(job, "socket", own_socket.error);
    else if (network)
        check_end_network(job, "connect", network);
    else
        check_end(job, ours ? CHECK_UNABLE : CHECK_FAILED, CHECK_WEIGHT_NONE, "%s",
                  mariadb.mysql_error(mysql));
}

/*
 * A server may go on with a query whose client has left. So the query gets a time limit, in a
 * comment: a SET would make ProxySQL tie the session to one host group.
 * @return The new query, which the caller frees; or NULL if this query can have no limit.
 */
static char *add_time_limit(MYSQL *mysql, const char *query, unsigned milliseconds)
{
    const double seconds = milliseconds / 1000.0;
    if (strstr(mariadb.mysql_get_server_info(mysql), "MariaDB"))
        return xformat(
            "/*M!100102 SET STATEMENT max_statement_time = "
            "IF(@@max_statement_time, LEAST(@@max_statement_time, %.3f), %.3f) FOR */ %s",
            seconds, seconds, query);
    const char *rest = sql_after_keyword(query, "SELECT");
    /* MySQL reads only the first comment with hints. */
    if (!rest || strstr(rest, "/*+") || mariadb.mysql_get_server_version(mysql) < HINT_VERSION)
        return NULL;
    return xformat("SELECT /*+ MAX_EXECUTION_TIME(%u) */%s", milliseconds, rest);
}

/* @return Whether the server has accepted the query, if possible with a time limit. */
static bool send_query(const struct check_job *job, MYSQL *mysql, const char *query)
{
    AUTO_FREE char *limited = add_time_limit(mysql, query, job->timeout + SQL_LIMIT_MARGIN_MS);
    if (limited && !mariadb.mysql_query(mysql, limited))
        return true;
    /* ProxySQL's admin interface reports each error as denied access. */
    const unsigned error = mariadb.mysql_errno(mysql);
    const bool plain = !limited || error == ER_PARSE_ERROR || error == ER_ACCESS_DENIED_ERROR;
    return plain && !mariadb.mysql_query(mysql, query);
}

static void run_query(struct check_job *job, MYSQL *mysql, const char *query)
{
    blocking_set_phase("waiting for the query's answer");
    MYSQL_RES *rows = send_query(job, mysql, query) ? mariadb.mysql_use_result(mysql) : NULL;
    bool more = rows && mariadb.mysql_fetch_row(rows);
    if (more)
        check_pass(job);
    else if (mariadb.mysql_errno(mysql))
        end_with_its_error(job, mysql);
    else
        check_fail(job, "the query gives no row");
    for (int i = 0; more && i < SQL_ROWS_MAX; i++)
        more = mariadb.mysql_fetch_row(rows);
    if (more) /* The library would read all the rest. */
        shutdown(mariadb.mysql_get_socket(mysql), SHUT_RDWR);
    mariadb.mysql_free_result(rows);
}

/*
 * MYSQL_OPT_SSL_ENFORCE makes the library ask for TLS, and go on without it: talk() looks.
 *
 * Version 3.4 verifies unless it is told not to, also where no TLS is wanted: then it would refuse
 * a server that offers none. It verifies if it is given authorities, whatever it is told; and if it
 * is given none, it takes any server that knows the password for the right one. So it gets an empty
 * folder of them. The real ones come from tls_settings.h.
 */
static void set_tls(MYSQL *mysql, const struct sql_login *login)
{
    const my_bool yes = 1, verify = (my_bool)login->verify;
    mariadb.mysql_options(mysql, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &verify);
    if (!login->tls)
        return;
    mariadb.mysql_options(mysql, MYSQL_OPT_SSL_ENFORCE, &yes);
    if (verify)
        mariadb.mysql_options(mysql, MYSQL_OPT_SSL_CAPATH, TLS_NO_FILE);
}

/* A server may ask for a file of ours (LOCAL INFILE), and gets none. */
static void set_options(MYSQL *mysql, const struct check_job *job)
{
    const unsigned none = 0;
    const size_t packet_max = SQL_RECEIVED_MAX_MIB << 20;
    char source[INET6_ADDRSTRLEN];
    mariadb.mysql_options(mysql, MARIADB_OPT_IO_WAIT, __extension__(void *) wait_for_socket);
    mariadb.mysql_options(mysql, MYSQL_OPT_LOCAL_INFILE, &none);
    mariadb.mysql_options(mysql, MYSQL_OPT_MAX_ALLOWED_PACKET, &packet_max);
    mariadb.mysql_options(mysql, MARIADB_OPT_RESTRICTED_AUTH, PLUGINS);
    if (*check_address_text(&job->target->source, source))
        mariadb.mysql_options(mysql, MYSQL_OPT_BIND, source);
    set_tls(mysql, job->parameters);
}

/* If two logins load a plugin at once, one of them fails with "it is already loaded". */
static void load_plugins(void)
{
    char names[] = PLUGINS, *rest = names;
    MYSQL *mysql = allocated(mariadb.mysql_init(NULL));
    while (rest)
        mariadb.mysql_client_find_plugin(mysql, strsep(&rest, ","), LOGIN_PLUGIN);
    mariadb.mysql_close(mysql);
}

static void talk(struct check_job *job)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    const struct sql_login *login = job->parameters;
    const union socket_address *server = &job->target->address;
    char address[INET6_ADDRSTRLEN];
    pthread_once(&once, load_plugins);
    memset(&own_socket, 0, sizeof(own_socket));
    MYSQL *mysql = allocated(mariadb.mysql_init(NULL));
    set_options(mysql, job);
    blocking_set_phase("logging in");
    if (!mariadb.mysql_real_connect(mysql, check_address_text(server, address), login->username,
                                    login->password, login->database, socket_address_port(server),
                                    NULL, 0))
        end_with_its_error(job, mysql);
    else if (login->tls && !mariadb.mysql_get_ssl_cipher(mysql))
        check_fail(job, "the server does not offer TLS");
    else if (login->query)
        run_query(job, mysql, login->query);
    else
        check_pass(job);
    mariadb.mysql_close(mysql);
}

static enum outcome mysql_parse(const struct lyd_node *config, struct check_target *target,
                                void **parameters, struct error *err)
{
    const enum outcome outcome = check_refuse_source(config, target, true, err);
    return outcome == DONE ? sql_login_parse(config, talk, parameters, err) : outcome;
}

const struct checker mysql_checker = {
    .name = "mysql",
    .straight = true,
    .library = &library,
    .parse = mysql_parse,
    .free_parameters = blocking_free,
    .start = blocking_start,
    .cancel = blocking_cancel,
};
