/*
 * The NETCONF server: its start and stop, and the thread that accepts connections.
 */
#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include "agent/group/group.h"
#include "agent/netconf/internal.h"
#include "agent/netconf/wire/libnetconf2.h"
#include "agent/rpc/reading.h"
#include "agent/schema/libyang.h"
#include "base/clock.h"
#include "base/log.h"

/* What epoll says beside the numbers of listeners. */
enum { EVENT_WAKE = 0, EVENT_LOCAL = 1, EVENT_USERS = 2 };

/* Connections over the local socket that may be had beyond the limit. */
#define LOCAL_RESERVE 16

/* How long the end of sessions is waited for, in seconds. */
#define STOP_TIME 5

void server_begin_connection(struct netconf_server *server, int socket, char *host, char *user,
                             void *(*run)(void *arg))
{
    const bool logs_in = run == ssh_run; /* the user of a UNIX socket is known */
    struct connection *connection = xmalloc(sizeof(*connection));
    struct netconf_limits limits = settings_limits(server->settings);
    /* Root gets in even if others have taken all there is. */
    limits.connections += run == local_run ? LOCAL_RESERVE : 0;
    pthread_mutex_lock(&server->lock);
    bool room = server->connection_count < limits.connections;
    if (logs_in && server->login_count >= limits.logins)
        logins_make_room(server);
    if (room) {
        *connection = (struct connection){
            .server = server, .socket = socket, .host = host, .user = user, .limits = limits};
        connection->logged_in = !logs_in;
        connection->next = server->connections;
        server->connections = connection;
        server->connection_count++;
        server->login_count += logs_in;
    }
    pthread_mutex_unlock(&server->lock);
    if (!room) {
        log_warning(AREA_NETCONF, "closed the connection from %s: max-connections is reached",
                    host ? host : "the local socket");
        server_limit_met(server, LIMIT_CONNECTIONS);
        free(connection);
        close(socket);
        free(host);
        free(user);
    } else if (!server_thread(run, connection)) {
        log_error(AREA_NETCONF, "cannot start a thread for a connection");
        server_connection_ended(connection);
    }
}

/* Where descriptors have run out, the connection stays in the queue: do not spin. */
static void rest_if_short(int reason)
{
    if (reason != EAGAIN && reason != ECONNABORTED && reason != EINTR) {
        log_warning(AREA_NETCONF, "cannot accept a connection: %s", strerror(reason));
        nanosleep(&(struct timespec){.tv_nsec = 100000000}, NULL);
    }
}

static void accept_one(struct netconf_server *server, uint64_t from)
{
    char *host = NULL;
    const struct local_socket *local = from == EVENT_LOCAL   ? &server->root
                                       : from == EVENT_USERS ? &server->users
                                                             : NULL;
    int socket = local ? accept4(local->socket, NULL, NULL, SOCK_CLOEXEC)
                       : listeners_accept(server->listeners, from, &host);
    if (socket < 0)
        rest_if_short(errno);
    else if (!local)
        server_begin_connection(server, socket, host, NULL, ssh_run);
    else
        server_begin_connection(server, socket, NULL, NULL,
                                from == EVENT_LOCAL ? local_run : system_user_run);
}

/* The acceptor is woken by the server's end, and by sessions that begin. */
static bool is_over(struct netconf_server *server)
{
    uint64_t count;
    bool woken = read(server->wake, &count, sizeof(count)) > 0;
    pthread_mutex_lock(&server->lock);
    bool over = woken && server->stopping;
    pthread_mutex_unlock(&server->lock);
    return over;
}

static void *accept_all(void *arg)
{
    struct netconf_server *server = arg;
    for (;;) {
        struct epoll_event event;
        int wait = sessions_end_silent(server);
        if (epoll_wait(listeners_descriptor(server->listeners), &event, 1, wait) != 1)
            continue;
        if (event.data.u64 != EVENT_WAKE)
            accept_one(server, event.data.u64);
        else if (is_over(server))
            return NULL;
    }
}

/* The mode is given before the name, so that nobody else can ever open root's socket. */
static enum outcome open_local(const char *folder, const char *name, mode_t mode,
                               struct local_socket *local, struct error *err)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    local->path = xformat("%s/%s", folder, name);
    if (strlen(local->path) >= sizeof(address.sun_path))
        return fail(err, TAG_OPERATION_FAILED, NULL, "The path %s is too long for a socket.",
                    local->path);
    strcpy(address.sun_path, local->path);
    if (mkdir(folder, 0755) && errno != EEXIST)
        return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot make the folder %s: %s.", folder,
                    strerror(errno));
    local->socket = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    unlink(local->path);
    if (local->socket < 0 || fchmod(local->socket, mode) ||
        bind(local->socket, (struct sockaddr *)&address, sizeof(address)) ||
        chmod(local->path, mode) || listen(local->socket, SOMAXCONN))
        return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot make the local socket %s: %s.",
                    local->path, strerror(errno));
    return DONE;
}

static void close_local(struct local_socket *local)
{
    if (local->socket >= 0)
        close(local->socket);
    if (local->path)
        unlink(local->path);
    free(local->path);
}

static void log_library(const struct nc_session *session, NC_VERB_LEVEL level, const char *message)
{
    /* Its errors are what clients do; what is ours is said by our own lines. */
    log_line(level == NC_VERB_ERROR ? LOG_LEVEL_INFO : LOG_LEVEL_DEBUG, AREA_NETCONF,
             "session %u: %s", session ? nc_session_get_id(session) : 0, message);
}

static enum outcome begin_library(struct netconf_server *server, struct error *err)
{
    /* libnetconf2 sets libyang's log, too, which is the datastore's. */
    LY_LOG_LEVEL level = ly_log_level(LY_LLWRN);
    nc_set_print_clb_session(log_library);
    nc_verbosity(log_wanted(LOG_LEVEL_DEBUG, AREA_NETCONF) ? NC_VERB_VERBOSE : NC_VERB_ERROR);
    libyang_begin_log();
    ly_log_level(level);
    if (!libnetconf2_start(server->agent->schema->ctx))
        return fail(err, TAG_OPERATION_FAILED, NULL, "libnetconf2 cannot be started.");
    server->initialised = true;
    /* The one capability that libnetconf2 does not make of a feature. */
    nc_server_set_capability("urn:ietf:params:netconf:capability:url:1.0?scheme=file");
    if (ly_ctx_new(NULL, LY_CTX_NO_YANGLIBRARY | LY_CTX_DISABLE_SEARCHDIRS, &server->bare))
        return fail_memory(err);
    nc_server_set_capab_withdefaults(NC_WD_EXPLICIT, NC_WD_ALL | NC_WD_ALL_TAG | NC_WD_TRIM);
    nc_server_set_capability("urn:ietf:params:netconf:capability:with-operational-defaults:1.0");
    nc_server_set_content_id_clb(library_content_id, server->agent, NULL);
    /* Beside what it finds in the modules (RFC 5277, 3.1.3 and 6.4). */
    nc_server_set_capability("urn:ietf:params:netconf:capability:notification:1.0");
    nc_server_set_capability("urn:ietf:params:netconf:capability:interleave:1.0");
    nc_server_set_capability(CAPABILITY_PRIVATE);
    capabilities_compare(server->agent);
    return DONE;
}

static enum outcome begin_accepting(struct netconf_server *server, struct error *err)
{
    server->wake = eventfd(0, EFD_CLOEXEC);
    server->settings = settings_of(server->agent);
    server->listeners = settings_listeners(server->settings);
    int descriptor = listeners_descriptor(server->listeners);
    struct epoll_event wake = {.events = EPOLLIN, .data.u64 = EVENT_WAKE};
    struct epoll_event local = {.events = EPOLLIN, .data.u64 = EVENT_LOCAL};
    struct epoll_event users = {.events = EPOLLIN, .data.u64 = EVENT_USERS};
    sigset_t all, before;
    if (server->wake < 0 || epoll_ctl(descriptor, EPOLL_CTL_ADD, server->wake, &wake) ||
        epoll_ctl(descriptor, EPOLL_CTL_ADD, server->root.socket, &local) ||
        epoll_ctl(descriptor, EPOLL_CTL_ADD, server->users.socket, &users))
        return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot wait for connections: %s.",
                    strerror(errno));
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    int result = pthread_create(&server->acceptor, NULL, accept_all, server);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    if (result)
        return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot start a thread: %s.",
                    strerror(result));
    server->accepting = true;
    return DONE;
}

enum outcome netconf_server_start(struct agent *agent, struct error *err)
{
    struct netconf_server *server = xcalloc(1, sizeof(*server));
    pthread_condattr_t clock;
    pthread_condattr_init(&clock);
    pthread_condattr_setclock(&clock, CLOCK_MONOTONIC);
    server->agent = agent;
    server->started = clock_now();
    server->root.socket = server->users.socket = server->wake = -1;
    pthread_mutex_init(&server->lock, NULL);
    pthread_cond_init(&server->ended, &clock);
    pthread_condattr_destroy(&clock);
    agent->netconf = server;
    server->follower =
        (struct transactions_follower){.ended = sessions_follow_commit, .arg = server};
    transactions_follow(agent->transactions, &server->follower);
    group_set_server(agent->group, &netconf_group_server);
    const char *folder = agent->options.run_dir;
    enum outcome outcome = open_local(folder, "netconf.sock", 0600, &server->root, err);
    if (outcome == DONE)
        outcome = open_local(folder, "users.sock", 0666, &server->users, err);
    if (outcome == DONE)
        outcome = begin_library(server, err);
    if (outcome == DONE)
        outcome = ssh_start(server, err);
    if (outcome == DONE)
        outcome = begin_accepting(server, err);
    if (outcome == DONE)
        log_info(AREA_NETCONF, "the local socket is %s", server->root.path);
    return outcome;
}

/* Close every connection, and wait until its threads have noticed. */
static bool end_connections(struct netconf_server *server)
{
    struct timespec deadline;
    clock_gettime(CLOCK_MONOTONIC, &deadline);
    deadline.tv_sec += STOP_TIME;
    int late = 0;
    pthread_mutex_lock(&server->lock);
    for (struct connection *c = server->connections; c; c = c->next)
        shutdown(c->socket, SHUT_RDWR);
    for (struct session *s = server->sessions; s; s = s->next)
        link_cut(s->link);
    while ((server->connections || server->sessions) && !late)
        late = pthread_cond_timedwait(&server->ended, &server->lock, &deadline);
    pthread_mutex_unlock(&server->lock);
    return !late;
}

void netconf_server_stop(struct agent *agent)
{
    struct netconf_server *server = agent->netconf;
    if (!server)
        return;
    transactions_unfollow(agent->transactions, &server->follower);
    group_set_server(agent->group, NULL);
    group_end_summaries(agent); /* like sessions, they read the state of backends */
    pthread_mutex_lock(&server->lock);
    server->stopping = true;
    pthread_mutex_unlock(&server->lock);
    if (server->accepting && server_wake(server))
        pthread_join(server->acceptor, NULL);
    close_local(&server->root);
    close_local(&server->users);
    if (!end_connections(server)) {
        log_error(AREA_NETCONF,
                  "a NETCONF session did not end within %d s; the agent stops without it",
                  STOP_TIME);
        return; /* agent->netconf stays set: what it uses must not be freed */
    }
    companion_end(server->ssh);
    if (server->wake >= 0)
        close(server->wake);
    if (server->initialised)
        nc_server_destroy();
    ly_ctx_destroy(server->bare);
    pthread_mutex_destroy(&server->lock);
    pthread_cond_destroy(&server->ended);
    free(server);
    agent->netconf = NULL;
}

void netconf_server_count_limit(struct agent *agent, enum limit limit)
{
    if (agent->netconf)
        server_limit_met(agent->netconf, limit);
}
