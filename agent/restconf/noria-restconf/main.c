/*
 * noria-restconf handles HTTP and TLS for noriad's RESTCONF server, as an unprivileged user.
 *
 * The agent starts it with a message socket as standard input (../messages.h). The process exits
 * when that socket closes. One thread serves all clients, and never blocks on any of them.
 */
#include <errno.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdlib.h>
#include <unistd.h>

#include "agent/http/noria-servers/child.h"
#include "agent/restconf/messages.h"
#include "agent/restconf/noria-restconf/relay.h"
#include "base/array.h"
#include "base/ip_address.h"
#include "base/milliseconds.h"

/* Bytes for a request's line and headers, including libmicrohttpd's bookkeeping. */
#define HEAD_MAX 32768
/*
 * The connection limit for libmicrohttpd. It is higher than any max-connections, since clients.c
 * enforces the real limit.
 */
#define SOCKETS_MAX 20000
/* The most new clients, or messages, that are handled in one pass of the loop. */
#define TURN_MAX 32
#define SWEEP_MS 1000 /* how often deadlines are checked */

static struct {
    struct MHD_Daemon *daemon; /* NULL until the agent has sent the first TLS certificate. */
    int listener;
    /*
     * Set when out of descriptors or memory. No client is accepted until the periodic check of
     * deadlines clears it.
     */
    bool resting;
    struct clients clients;
    struct relay relay;
} server;

/* The callbacks for libmicrohttpd. */

static void on_connection(void *arg, struct MHD_Connection *connection, void **context,
                          enum MHD_ConnectionNotificationCode code)
{
    if (code == MHD_CONNECTION_NOTIFY_CLOSED) {
        client_remove(&server.clients, *context);
        return;
    }
    const int socket =
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
    struct client *client = *context = client_add(
        &server.clients, socket,
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CLIENT_ADDRESS)->client_addr);
    client->identity = identity_attach(
        server.clients.identity,
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_GNUTLS_SESSION)->tls_session);
}

/* Start a request. Only this callback sees the URI before libmicrohttpd decodes it. */
static void *on_uri(void *arg, const char *uri, struct MHD_Connection *connection)
{
    struct client *client =
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT)->socket_context;
    return client ? relay_begin(&server.relay, connection, client, uri ? uri : "") : NULL;
}

static enum MHD_Result on_request(void *arg, struct MHD_Connection *connection, const char *url,
                                  const char *method, const char *version, const char *data,
                                  size_t *size, void **request)
{
    return *request ? relay_go_on(*request, method, data, size) : MHD_NO;
}

static void on_end(void *arg, struct MHD_Connection *connection, void **request,
                   enum MHD_RequestTerminationCode code)
{
    relay_end(&server.relay, *request);
    *request = NULL;
}

/*
 * Start libmicrohttpd. It needs a certificate to start, but on_connection() gives each client the
 * newest one.
 */
static struct MHD_Daemon *start_library(const struct identity *identity)
{
    return MHD_start_daemon(
        MHD_USE_EPOLL | MHD_USE_NO_LISTEN_SOCKET | MHD_ALLOW_SUSPEND_RESUME | MHD_USE_TLS, 0, NULL,
        NULL, on_request, NULL, MHD_OPTION_HTTPS_MEM_CERT, identity->text, MHD_OPTION_HTTPS_MEM_KEY,
        identity->key, MHD_OPTION_HTTPS_PRIORITIES, HTTP_TLS_PRIORITIES,
        MHD_OPTION_CONNECTION_LIMIT, SOCKETS_MAX, MHD_OPTION_CONNECTION_MEMORY_LIMIT,
        (size_t)HEAD_MAX, MHD_OPTION_CONNECTION_TIMEOUT, CLIENT_IDLE_SECONDS,
        MHD_OPTION_NOTIFY_CONNECTION, on_connection, NULL, MHD_OPTION_URI_LOG_CALLBACK, on_uri,
        NULL, MHD_OPTION_NOTIFY_COMPLETED, on_end, NULL, MHD_OPTION_END);
}

/* Messages from the agent. */

static void set_listener(int socket)
{
    if (server.listener >= 0)
        close(server.listener);
    server.listener = socket;
}

static void take_terms(struct ipc_message *message)
{
    if (!ipc_text(message, SERVE_LOGIN_SECONDS))
        return;
    struct identity *identity = identity_load(message->files[1]);
    server.clients.most = (unsigned)strtoul(ipc_text(message, SERVE_CONNECTIONS), NULL, 10);
    server.clients.login_ms = 1000 * strtoll(ipc_text(message, SERVE_LOGIN_SECONDS), NULL, 10);
    set_listener(message->files[0]);
    message->files[0] = -1;
    if (identity) {
        identity_unref(server.clients.identity);
        server.clients.identity = identity;
    }
    if (identity && !server.daemon)
        server.daemon = start_library(identity);
    ipc_close(message);
    ipc_begin(message, RESTCONF_SERVING, identity && server.daemon);
    ipc_send(server.relay.agent, message);
}

static void take_message(int agent, struct ipc_message *message)
{
    if (message->kind == RESTCONF_SERVE)
        take_terms(message);
    else if (message->kind == RESTCONF_ANSWER)
        relay_take_answer(&server.relay, message);
}

/* Clients. */

static void turn_away(int socket, const struct sockaddr *address)
{
    static struct ipc_message message;
    char host[INET6_ADDRSTRLEN];
    close(socket);
    ipc_begin(&message, RESTCONF_FULL, 0);
    ipc_add(&message, ip_text(ip_of_socket(address), host));
    if (server.daemon)
        ipc_send(server.relay.agent, &message);
}

static void accept_clients(void)
{
    for (size_t i = 0; i < TURN_MAX && server.listener >= 0; i++) {
        struct sockaddr_storage address;
        socklen_t size = sizeof(address);
        const int socket =
            accept4(server.listener, (struct sockaddr *)&address, &size, SOCK_NONBLOCK);
        if (socket < 0 && errno == EINVAL) /* the agent has shut the listening socket down */
            set_listener(-1);
        if (socket < 0) {
            server.resting = errno == EMFILE || errno == ENFILE || errno == ENOMEM;
            return;
        }
        setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
        if (server.daemon && clients_make_room(&server.clients))
            MHD_add_connection(server.daemon, socket, (struct sockaddr *)&address, size);
        else
            turn_away(socket, (struct sockaddr *)&address);
    }
}

/*
 * Run one pass of the main loop: wait for events and handle them. Return false if the agent has
 * exited.
 */
static bool take_turn(void)
{
    const bool all_sent = relay_send(&server.relay);
    struct pollfd waits[] = {
        {.fd = server.relay.agent, .events = all_sent ? POLLIN : POLLIN | POLLOUT},
        {.fd = server.resting ? -1 : server.listener, .events = POLLIN},
        {.fd = -1, .events = POLLIN}};
    int timeout = SWEEP_MS;
    if (server.daemon)
        waits[2].fd = http_child_descriptor(server.daemon, &timeout);
    poll(waits, COUNT(waits), timeout);
    if (waits[0].revents && !http_child_hear(server.relay.agent, TURN_MAX, take_message))
        return false;
    if (waits[1].revents)
        accept_clients();
    if (server.daemon)
        MHD_run(server.daemon);
    return true;
}

int main(void)
{
    http_child_begin();
    server.listener = -1;
    server.relay = (struct relay){.agent = STDIN_FILENO, .clients = &server.clients};
    for (int64_t swept = milliseconds_now(); take_turn();) {
        if (milliseconds_now() - swept < SWEEP_MS)
            continue;
        swept = milliseconds_now();
        server.resting = false;
        clients_cut_late(&server.clients);
        relay_give_up(&server.relay);
    }
    return 0;
}
