/*
 * What the threads of connections and sessions share: how each begins, and what the server knows
 * of a connection.
 */
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

#include "agent/netconf/internal.h"
#include "base/log.h"

bool server_thread(void *(*function)(void *arg), void *arg)
{
    sigset_t all, before;
    pthread_attr_t attributes;
    pthread_t thread;
    sigfillset(&all);
    pthread_attr_init(&attributes);
    pthread_attr_setdetachstate(&attributes, PTHREAD_CREATE_DETACHED);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    bool started = !pthread_create(&thread, &attributes, function, arg);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    pthread_attr_destroy(&attributes);
    return started;
}

bool server_wake(struct netconf_server *server)
{
    return write(server->wake, &(uint64_t){1}, sizeof(uint64_t)) > 0;
}

void server_logged_in(struct connection *connection)
{
    struct netconf_server *server = connection->server;
    pthread_mutex_lock(&server->lock);
    if (!connection->logged_in)
        server->login_count--;
    connection->logged_in = true;
    pthread_mutex_unlock(&server->lock);
}

void server_connection_ended(struct connection *connection)
{
    struct netconf_server *server = connection->server;
    pthread_mutex_lock(&server->lock);
    struct connection **place = &server->connections;
    while (*place != connection)
        place = &(*place)->next;
    *place = connection->next;
    server->connection_count -= !connection->link;
    server->login_count -= !connection->logged_in;
    close(connection->socket);
    free(connection->host);
    free(connection->user);
    free(connection);
    pthread_cond_broadcast(&server->ended);
    pthread_mutex_unlock(&server->lock);
}

static void *session_run(void *arg)
{
    struct connection *session = arg;
    stream_carry(session->socket, session->link, true);
    server_connection_ended(session);
    return NULL;
}

void server_add_session(const struct connection *client, int socket, struct link *link)
{
    struct netconf_server *server = client->server;
    struct connection *session = xmalloc(sizeof(*session));
    *session =
        (struct connection){.server = server, .socket = socket, .link = link, .logged_in = true};
    pthread_mutex_lock(&server->lock);
    session->next = server->connections;
    server->connections = session;
    pthread_mutex_unlock(&server->lock);
    if (server_thread(session_run, session))
        return;
    log_error(AREA_NETCONF, "cannot start a thread for a session");
    link_cut(link);
    link_unref(link);
    server_connection_ended(session);
}
