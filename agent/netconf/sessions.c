/*
 * The registry of sessions: who is there, whether one more may be, and their end by others.
 */
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "agent/access/login.h"
#include "agent/netconf/internal.h"
#include "base/milliseconds.h"

/* How long kill-session waits for the end of the session. */
#define KILL_TIME 2

/* Whether one more session may begin; LIMITS is yes. Server's lock. */
static enum limit check_room(const struct netconf_server *server, const char *user,
                             const struct netconf_limits *limits)
{
    size_t all = 0, own = 0;
    for (const struct session *s = server->sessions; s; s = s->next) {
        all += !s->local;
        own += !s->local && !strcmp(s->user, user);
    }
    if (own >= limits->user_sessions)
        return LIMIT_USER_SESSIONS;
    return all >= limits->sessions ? LIMIT_SESSIONS : LIMITS;
}

enum limit session_register(struct session *session)
{
    struct netconf_server *server = session->server;
    struct netconf_limits limits = settings_limits(server->settings);
    session->hello_due = milliseconds_now() + limits.hello_time * INT64_C(1000);
    pthread_mutex_lock(&server->lock);
    enum limit met = session->local ? LIMITS : check_room(server, session->user, &limits);
    if (met == LIMITS) {
        session->next = server->sessions;
        server->sessions = session;
        if (server->stopping)
            link_cut(session->link);
    }
    pthread_mutex_unlock(&server->lock);
    server_wake(server); /* it has a hello to wait for */
    return met;
}

int sessions_end_silent(struct netconf_server *server)
{
    int64_t now = milliseconds_now(), next = -1;
    pthread_mutex_lock(&server->lock);
    for (struct session *s = server->sessions; s; s = s->next) {
        if (s->id || s->silent)
            continue;
        int64_t left = s->hello_due - now;
        s->silent = left <= 0;
        if (s->silent)
            link_cut(s->link);
        else if (next < 0 || left < next)
            next = left;
    }
    pthread_mutex_unlock(&server->lock);
    return (int)next;
}

void session_free(struct session *session)
{
    if (session->forwarded)
        close(session->tunnel);
    link_unref(session->link);
    free(session->user);
    free(session->host);
    for (char **name = session->groups.names; name && *name; name++)
        free(*name);
    free(session->groups.names);
    free(session);
}

void session_forget(struct session *session)
{
    struct netconf_server *server = session->server;
    pthread_mutex_lock(&server->lock);
    struct session **place = &server->sessions;
    while (*place != session)
        place = &(*place)->next;
    *place = session->next;
    session_free(session);
    pthread_cond_broadcast(&server->ended);
    pthread_mutex_unlock(&server->lock);
}

static struct session *find_session(struct netconf_server *server, uint32_t id)
{
    struct session *session = server->sessions;
    while (session && session->id != id)
        session = session->next;
    return session;
}

bool session_is_admitted(const struct session *session)
{
    struct agent *agent = session->server->agent;
    if (session->local || !strcmp(session->user, ACCESS_INVITED_USER))
        return true;
    AUTO_SNAPSHOT struct snapshot *running = agent_running(agent);
    bool admitted =
        !session->groups.names && login_find_user(agent->schema, running, session->user);
    for (char **group = session->groups.names; group && *group && !admitted; group++)
        admitted = system_group_is_admitted(agent, running, *group);
    if (!admitted)
        log_notice(AREA_NETCONF, "session %u: the user %s is no longer admitted", session->id,
                   session->user);
    return admitted;
}

void sessions_follow_commit(void *arg, const struct change_set *changes)
{
    struct netconf_server *server = arg;
    const struct unit *users = schema_unit_find(server->agent->schema, LOGIN_USERS);
    bool touched = false;
    for (size_t i = 0; changes && i < changes->count; i++)
        touched = touched || changes->changes[i].unit->top == users->top;
    if (!touched)
        return;
    pthread_mutex_lock(&server->lock);
    for (struct session *session = server->sessions; session; session = session->next)
        link_wake(session->link);
    pthread_mutex_unlock(&server->lock);
}

struct origin session_origin(const struct session *session)
{
    return (struct origin){.user = session->user,
                           .protocol = "netconf",
                           .session = session->id,
                           .host = session->host,
                           .connection = session->link->far,
                           /* The local socket is root's alone, so that root can repair what keeps
                              all others out. */
                           .recovery = session->local};
}

bool session_kill(const struct session *killer, uint32_t id)
{
    struct netconf_server *server = killer->server;
    struct timespec deadline;
    clock_gettime(CLOCK_MONOTONIC, &deadline);
    deadline.tv_sec += KILL_TIME;
    pthread_mutex_lock(&server->lock);
    struct session *session = id ? find_session(server, id) : NULL;
    bool found = session != NULL;
    if (found) {
        session->killed = true;
        session->killer = killer->id;
        link_drop(session->link); /* its client need not even read what it was told (7.9) */
    }
    int late = 0;
    while (found && !late && !server->stopping && find_session(server, id))
        late = pthread_cond_timedwait(&server->ended, &server->lock, &deadline);
    pthread_mutex_unlock(&server->lock);
    return found;
}
