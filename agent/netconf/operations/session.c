/*
 * Sessions: the thread of each, in which its requests are served.
 */
#include <poll.h>

#include "agent/event/notices.h"
#include "agent/netconf/internal.h"
#include "agent/netconf/operations/rpc.h"
#include "agent/netconf/operations/subscription.h"
#include "agent/netconf/wire/libnetconf2.h"
#include "agent/transaction/private_candidates.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/memory.h"
#include "base/milliseconds.h"

/* The longest sleep, so that a new idle-timeout is noticed. */
#define SLEEP_MS 30000

static int shorter(int64_t a, int64_t b)
{
    return (int)(a < b ? a : b);
}

/*
 * Sleep until a request comes, and send notifications meanwhile. Returns false if the session is
 * over. A session with a subscription is never idle.
 */
static bool wait_for_request(struct session *session)
{
    int64_t since = milliseconds_now() / 1000, now = since;
    for (;;) {
        struct pollfd ready[] = {{.fd = session->link->far}, /* hangs up */
                                 {.fd = session->link->bell, .events = POLLIN}};
        if (!session_is_admitted(session))
            return false;
        int sleep = shorter(subscription_work(session), SLEEP_MS);
        if (session->subscription)
            since = now;
        int64_t idle = now - since, limit = settings_limits(session->server->settings).idle_time;
        if (limit && idle >= limit) {
            log_info(AREA_NETCONF, "session %u: idle for %lld s", session->id, (long long)idle);
            session->idle = true;
            server_limit_met(session->server, LIMIT_IDLE_TIME);
            return false;
        }
        if (limit)
            sleep = shorter((limit - idle) * 1000, sleep);
        int count = poll(ready, 2, sleep);
        if (count > 0 && ready[0].revents)
            return false;
        if (count > 0)
            link_heard(session->link);
        if (count > 0 && link_waits(session->link))
            return session_is_admitted(session);
        now = milliseconds_now() / 1000;
    }
}

/* Serve one request. Returns false if the session is over. */
static bool serve_request(struct session *session)
{
    struct agent *agent = session->server->agent;
    struct text reply = {.may_fail = true};
    ly_err_clean(agent->schema->ctx, NULL);
    precedence_begin(&agent->precedence);
    bool answered = rpc_serve(session, &reply);
    if (session->closed) /* a client that has the reply to close-session may lock again at once */
        datastore_session_ended(agent, session->id);
    if (answered)
        link_reply(session->link, &reply);
    precedence_end(&agent->precedence);
    text_free(&reply);
    memory_give_back();
    return answered && !session->closed;
}

/* Tell that a session has ended, and why (RFC 6470, 2.3). */
static void tell_end(struct session *session)
{
    struct origin origin = session_origin(session);
    pthread_mutex_lock(&session->server->lock);
    uint32_t killer = session->killer;
    bool killed = session->killed, stopping = session->server->stopping;
    if (!killed && !session->closed)
        session->server->dropped_sessions++;
    pthread_mutex_unlock(&session->server->lock);
    const char *reason = "dropped";
    if (killed)
        reason = "killed";
    else if (session->idle)
        reason = "timeout";
    else if (session->closed)
        reason = "closed";
    else if (stopping)
        reason = "other";
    log_info(AREA_NETCONF, "session %u: ends, %s", session->id, reason);
    event_session_end(session->server->agent, &origin, reason, killer);
}

/* Open a private candidate if the client asks for one. */
static void choose_candidate(struct session *session)
{
    const struct text *hello = link_message(session->link);
    session->has_private =
        hello->length && capabilities_have(session->server, hello->data, CAPABILITY_PRIVATE);
    if (session->has_private)
        private_candidate_open(session->server->agent, session->id, session->user);
}

static void run_greeted(struct session *session, struct nc_session *nc)
{
    struct netconf_server *server = session->server;
    pthread_mutex_lock(&server->lock);
    session->id = nc_session_get_id(nc);
    session->login = clock_now();
    pthread_mutex_unlock(&server->lock);
    session->chunked = nc_session_get_version(nc) == 1;
    log_info(AREA_NETCONF, "session %u: begins, user %s from %s, base:1.%d", session->id,
             session->user, session->host ? session->host : "the local socket", session->chunked);
    struct origin origin = session_origin(session);
    event_session_start(server->agent, &origin);
    session->groups.session = session->id;
    if (session->groups.names)
        access_add_groups(server->agent, &session->groups);
    choose_candidate(session);
    link_greeted(session->link, session->chunked);
    while (!session->forwarded && wait_for_request(session) && serve_request(session)) {
    }
    subscription_end(session);
    if (session->forwarded)
        rpc_run_forwarded(session);
    datastore_session_ended(server->agent, session->id);
    if (session->groups.names)
        access_remove_groups(server->agent, &session->groups);
    tell_end(session);
    nc_session_free(nc, NULL);
}

/* There was no session, so its end is told only if the client is still there to be blamed. */
static void refuse_greeting(struct session *session)
{
    struct origin origin = session_origin(session);
    struct pollfd hung_up = {.fd = session->link->far, .events = POLLRDHUP};
    pthread_mutex_lock(&session->server->lock);
    bool silent = session->silent;
    pthread_mutex_unlock(&session->server->lock);
    bool dropped = !silent && poll(&hung_up, 1, 0) > 0;
    if (silent)
        server_limit_met(session->server, LIMIT_HELLO_TIME);
    log_info(AREA_NETCONF, "no hello from user %s at %s", session->user,
             session->host ? session->host : "the local socket");
    if (!dropped)
        event_session_end(session->server->agent, &origin, silent ? "timeout" : "bad-hello", 0);
}

static void *run_session(void *arg)
{
    struct session *session = arg;
    struct nc_session *nc = NULL;
    int far = session->link->far;
    struct netconf_server *server = session->server;
    pthread_mutex_lock(&server->lock);
    server->session_count++; /* its hello is sent first */
    pthread_mutex_unlock(&server->lock);
    NC_MSG_TYPE result = libnetconf2_greet(far, session->user, server->agent->schema->ctx, &nc);
    pthread_mutex_lock(&server->lock);
    server->bad_hellos += result != NC_MSG_HELLO;
    pthread_mutex_unlock(&server->lock);
    if (result == NC_MSG_HELLO)
        run_greeted(session, nc);
    else
        refuse_greeting(session);
    ly_err_clean(session->server->agent->schema->ctx, NULL);
    link_cut(session->link);
    session_forget(session);
    return NULL;
}

/* Copy a list of names that ends with NULL. */
static char **copy_names(char *const *names)
{
    size_t count = 0;
    while (names[count])
        count++;
    char **copy = xcalloc(count + 1, sizeof(*copy));
    for (size_t i = 0; i < count; i++)
        copy[i] = xstrdup(names[i]);
    return copy;
}

/* A session with its link, which has two references then; NULL for want of descriptors. */
static struct session *make_session(const struct connection *connection, const char *user,
                                    bool local)
{
    struct netconf_server *server = connection->server;
    struct link *link = link_new(connection->limits.message, &server->hits[LIMIT_MESSAGE]);
    if (!link)
        return NULL;
    struct session *session = xmalloc(sizeof(*session));
    *session = (struct session){.server = server,
                                .link = link,
                                .local = local,
                                .user = xstrdup(user),
                                .host = xstrdup(connection->host)};
    if (connection->groups)
        session->groups.names = copy_names(connection->groups);
    return session;
}

struct link *session_begin(const struct connection *connection, const char *user, bool local)
{
    struct session *session = make_session(connection, user, local);
    struct link *link = session ? session->link : NULL;
    enum limit met = session ? session_register(session) : LIMITS;
    if (met != LIMITS) {
        log_warning(AREA_NETCONF, "no session for user %s from %s: there are %s already", user,
                    connection->host ? connection->host : "the local socket",
                    met == LIMIT_USER_SESSIONS ? "max-sessions-per-user" : "max-sessions");
        server_limit_met(connection->server, met);
        session_free(session);
        link_unref(link);
        return NULL;
    }
    if (session && server_thread(run_session, session))
        return link;
    log_error(AREA_NETCONF, "cannot begin a session for user %s: out of resources", user);
    if (session)
        session_forget(session);
    link_unref(link);
    return NULL;
}
