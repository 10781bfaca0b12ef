#include "agent/metrics/noria-http/server.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "agent/http/noria-servers/child.h"
#include "agent/metrics/http_messages.h"
#include "base/milliseconds.h"

#define CLIENTS_MAX 2048
#define CLIENTS_OF_ADDRESS_MAX 1024
#define REQUEST_MAX 8192   /* the most bytes in a request's line and headers */
#define SILENCE_SECONDS 10 /* an idle client is disconnected after this time */
#define REQUEST_MS 30000   /* the time limit for sending a request, and for reading its reply */
#define CUT_MS 5000        /* the interval between checks for slow clients */
/* the most servers at once: the current one, and old ones that still have clients */
#define SERVERS_MAX 8
#define IDENTITY_MAX ((size_t)2 << 20)
#define MESSAGES_MAX 64 /* the most messages from the agent before clients are served again */

/* A connection. */
struct client {
    bool used;
    int socket;
    int64_t since; /* The time of the last request, or of connecting. */
};

struct server {
    int64_t number; /* 0 if the slot is free. */
    struct MHD_Daemon *daemon;
    int socket;
    struct requests requests;
    struct client clients[CLIENTS_MAX];
};

static struct server servers[SERVERS_MAX];

/* Clients. */

/*
 * Track connections, so that cut_slow() can enforce a deadline. libmicrohttpd disconnects silent
 * clients, but not those that send a byte now and then.
 */
static void on_connection(void *arg, struct MHD_Connection *connection, void **context,
                          enum MHD_ConnectionNotificationCode code)
{
    struct server *server = arg;
    struct client *client = *context;
    const union MHD_ConnectionInfo *info =
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD);
    if (code == MHD_CONNECTION_NOTIFY_CLOSED && client)
        client->used = false;
    for (size_t i = 0; code == MHD_CONNECTION_NOTIFY_STARTED && i < CLIENTS_MAX; i++) {
        if (server->clients[i].used)
            continue;
        *context = &server->clients[i];
        server->clients[i] = (struct client){true, info->connect_fd, milliseconds_now()};
        break;
    }
}

static void cut_slow(struct server *server)
{
    int64_t now = milliseconds_now();
    for (size_t i = 0; i < CLIENTS_MAX; i++)
        if (server->clients[i].used && now - server->clients[i].since > REQUEST_MS)
            shutdown(server->clients[i].socket, SHUT_RDWR);
    requests_cut(&server->requests);
}

/* Requests. */

static enum MHD_Result on_request(void *arg, struct MHD_Connection *connection, const char *url,
                                  const char *method, const char *version, const char *data,
                                  size_t *size, void **state)
{
    struct server *server = arg;
    struct request **request = (struct request **)state;
    enum MHD_Result result = request_on_call(&server->requests, connection, url, method, request);
    struct client *client =
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT)->socket_context;
    if (client)
        client->since = milliseconds_now();
    return result;
}

static void on_end(void *arg, struct MHD_Connection *connection, void **state,
                   enum MHD_RequestTerminationCode code)
{
    request_end(*state);
    *state = NULL;
}

/* Discard libmicrohttpd's log messages: the mistakes of clients are of no interest. */
static void on_message(void *arg, const char *format, va_list values)
{
}

/* Servers. */

static struct server *find_server(int64_t number)
{
    for (size_t i = 0; i < SERVERS_MAX; i++)
        if (servers[i].number == number)
            return &servers[i];
    return NULL;
}

/* Read the certificate and its key, as two NUL-terminated texts. The caller frees the result. */
static char *read_identity(int file, size_t *size)
{
    char *text = malloc(IDENTITY_MAX + 2);
    ssize_t got;
    *size = 0;
    while (text && *size < IDENTITY_MAX &&
           (got = pread(file, text + *size, IDENTITY_MAX - *size, (off_t)*size)) > 0)
        *size += (size_t)got;
    if (text)
        text[*size] = text[*size + 1] = '\0';
    return text;
}

static struct MHD_Daemon *start_library(struct server *server, char *certificate, char *key)
{
    struct MHD_OptionItem plain[] = {{MHD_OPTION_END, 0, NULL}};
    struct MHD_OptionItem tls[] = {
        {MHD_OPTION_HTTPS_MEM_CERT, 0, certificate},
        {MHD_OPTION_HTTPS_MEM_KEY, 0, key},
        {MHD_OPTION_HTTPS_PRIORITIES, 0, HTTP_TLS_PRIORITIES},
        {MHD_OPTION_END, 0, NULL},
    };
    return MHD_start_daemon(
        MHD_USE_EPOLL | MHD_ALLOW_SUSPEND_RESUME | MHD_USE_ERROR_LOG | (key ? MHD_USE_TLS : 0), 0,
        NULL, NULL, on_request, server, MHD_OPTION_EXTERNAL_LOGGER, on_message, NULL,
        MHD_OPTION_LISTEN_SOCKET, server->socket, MHD_OPTION_CONNECTION_LIMIT, CLIENTS_MAX,
        MHD_OPTION_PER_IP_CONNECTION_LIMIT, CLIENTS_OF_ADDRESS_MAX, MHD_OPTION_NOTIFY_CONNECTION,
        on_connection, server, MHD_OPTION_NOTIFY_COMPLETED, on_end, server,
        MHD_OPTION_CONNECTION_MEMORY_LIMIT, (size_t)REQUEST_MAX, MHD_OPTION_CONNECTION_TIMEOUT,
        SILENCE_SECONDS, MHD_OPTION_ARRAY, key ? tls : plain, MHD_OPTION_END);
}

static void begin_server(int agent, struct ipc_message *message)
{
    struct server *server = find_server(0);
    size_t size = 0;
    if (!server || find_server(message->number) || message->files[0] < 0)
        /*
         * Ignore a duplicate or unusable request. The agent announces a server twice if the
         * previous noria-http exited without reading the first message.
         */
        return;
    char *identity = message->files[1] >= 0 ? read_identity(message->files[1], &size) : NULL;
    *server = (struct server){.number = message->number,
                              .socket = message->files[0],
                              .requests = {.agent = agent, .server = message->number}};
    server->daemon =
        start_library(server, identity, identity ? identity + strlen(identity) + 1 : NULL);
    if (identity)
        explicit_bzero(identity, size);
    free(identity);
    if (server->daemon) {
        message->files[0] = -1;
        return;
    }
    fprintf(stderr, "cannot serve: %s\n", strerror(errno));
    server->number = 0;
}

static void end_server(struct server *server)
{
    requests_release(&server->requests);
    MHD_run(server->daemon);
    MHD_stop_daemon(server->daemon);
    close(server->socket);
    server->number = 0;
}

/* Messages from the agent. */

static void take_message(int agent, struct ipc_message *message)
{
    struct server *server = message->number ? find_server(message->number) : NULL;
    if (message->kind == HTTP_SERVE)
        begin_server(agent, message);
    else if (message->kind == HTTP_RETIRE && server)
        MHD_quiesce_daemon(server->daemon);
    else if (message->kind == HTTP_END && server)
        end_server(server);
    for (size_t i = 0; i < SERVERS_MAX && message->kind == HTTP_ANSWER; i++)
        if (servers[i].number && requests_answer(&servers[i].requests, message))
            break;
}

/* Wait for the agent, for a client, or for the next timeout. */
static void wait_for_any(int agent)
{
    struct pollfd waits[1 + SERVERS_MAX] = {{.fd = agent, .events = POLLIN}};
    nfds_t count = 1;
    int most = CUT_MS;
    for (size_t i = 0; i < SERVERS_MAX; i++)
        if (servers[i].number)
            waits[count++] = (struct pollfd){.fd = http_child_descriptor(servers[i].daemon, &most),
                                             .events = POLLIN};
    poll(waits, count, most);
}

int serve(int agent)
{
    int64_t cut = milliseconds_now();
    while (http_child_hear(agent, MESSAGES_MAX, take_message)) {
        bool due = milliseconds_now() - cut >= CUT_MS;
        for (size_t i = 0; i < SERVERS_MAX; i++) {
            if (servers[i].number && due)
                cut_slow(&servers[i]);
            if (servers[i].number)
                MHD_run(servers[i].daemon);
        }
        if (due)
            cut = milliseconds_now();
        wait_for_any(agent);
    }
    return 0;
}
