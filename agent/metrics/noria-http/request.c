/*
 * Forwards each HTTP request to the agent, and sends the agent's reply to the client.
 */
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "agent/http/noria-servers/child.h"
#include "agent/metrics/http_messages.h"
#include "agent/metrics/noria-http/server.h"
#include "base/alloc.h"
#include "base/ip_address.h"
#include "base/milliseconds.h"

/* The time to wait for the agent, which may check other passwords first. */
#define ANSWER_MS 60000
#define TEXT_MAX 4096 /* the most bytes of a path or header that are passed to the agent */

struct request {
    struct requests *all;
    struct request *next;
    struct MHD_Connection *connection;
    int64_t number, since;
    bool held;                     /* The connection is suspended until the reply arrives. */
    unsigned status;               /* 0 until the agent has replied. */
    struct MHD_Response *response; /* Owned. */
};

/* Short answers. */

static struct MHD_Response *new_note(const char *text, enum MHD_ResponseMemoryMode mode)
{
    return MHD_create_response_from_buffer(strlen(text), (void *)(uintptr_t)text, mode);
}

/*
 * Send a short text reply.
 * @param header,value An extra header and its value, or NULL.
 * @param text A static string.
 */
static enum MHD_Result answer_note(struct MHD_Connection *connection, unsigned status,
                                   const char *header, const char *value, const char *text)
{
    enum MHD_Result result = MHD_NO;
    struct MHD_Response *response = new_note(text, MHD_RESPMEM_PERSISTENT);
    if (!response)
        return MHD_NO;
    MHD_add_response_header(response, "Content-Type", "text/plain; charset=utf-8");
    MHD_add_response_header(response, "X-Content-Type-Options", "nosniff");
    if (header)
        MHD_add_response_header(response, header, value);
    result = MHD_queue_response(connection, status, response);
    MHD_destroy_response(response);
    return result;
}

static enum MHD_Result answer_busy(struct MHD_Connection *connection, const char *text)
{
    return answer_note(connection, MHD_HTTP_SERVICE_UNAVAILABLE, "Retry-After", "5", text);
}

/* Suspending and resuming connections. */

static void hold(struct request *request)
{
    request->held = true;
    MHD_suspend_connection(request->connection);
}

static void let_go(struct request *request)
{
    if (request->held)
        MHD_resume_connection(request->connection);
    request->held = false;
}

/* Forwarding a request to the agent. */

static const char *value_of(struct MHD_Connection *connection, enum MHD_ValueKind place,
                            const char *name)
{
    const char *value = MHD_lookup_connection_value(connection, place, name);
    return value && strlen(value) <= TEXT_MAX ? value : "";
}

static const char *host_of(struct MHD_Connection *connection, char host[INET6_ADDRSTRLEN])
{
    const union MHD_ConnectionInfo *info =
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CLIENT_ADDRESS);
    return ip_text(ip_of_socket(info ? info->client_addr : NULL), host);
}

static bool ask(const struct request *request, const char *url)
{
    static struct ipc_message message;
    struct MHD_Connection *connection = request->connection;
    char server[24], host[INET6_ADDRSTRLEN];
    snprintf(server, sizeof(server), "%lld", (long long)request->all->server);
    const char *texts[HTTP_ASK_TEXTS] = {
        [HTTP_SERVER] = server,
        [HTTP_PATH] = url,
        [HTTP_HOST] = host_of(connection, host),
        [HTTP_AUTHORIZATION] = value_of(connection, MHD_HEADER_KIND, "Authorization"),
        [HTTP_ACCEPT] = value_of(connection, MHD_HEADER_KIND, "Accept"),
        [HTTP_ENCODINGS] = value_of(connection, MHD_HEADER_KIND, "Accept-Encoding"),
        [HTTP_KIND] = value_of(connection, MHD_GET_ARGUMENT_KIND, "kind"),
    };
    ipc_begin(&message, HTTP_ASK, request->number);
    for (size_t i = 0; i < HTTP_ASK_TEXTS; i++)
        if (!ipc_add(&message, texts[i]))
            return false;
    bool sent = ipc_send(request->all->agent, &message);
    explicit_bzero(message.texts, message.length);
    return sent;
}

static bool has_body(struct MHD_Connection *connection)
{
    const char *length = MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "Content-Length");
    return (length && strcmp(length, "0") != 0) ||
           MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "Transfer-Encoding");
}

/*
 * Handle a request as soon as its headers have arrived. A refusal at this point saves the client
 * from sending a body.
 */
static enum MHD_Result begin(struct requests *all, struct MHD_Connection *connection,
                             const char *url, const char *method, struct request **state)
{
    if (strcmp(method, MHD_HTTP_METHOD_GET) != 0 && strcmp(method, MHD_HTTP_METHOD_HEAD) != 0)
        return answer_note(connection, MHD_HTTP_METHOD_NOT_ALLOWED, "Allow", "GET, HEAD",
                           "All pages can only be read, by GET.\n");
    if (has_body(connection))
        return answer_note(connection, MHD_HTTP_CONTENT_TOO_LARGE, "Connection", "close",
                           "A request has no body here.\n");
    struct request *request = xmalloc(sizeof(*request));
    *request = (struct request){.all = all,
                                .next = all->first,
                                .connection = connection,
                                .number = http_child_next_number(),
                                .since = milliseconds_now()};
    all->first = *state = request;
    if (all->ending || !ask(request, url))
        return answer_busy(connection, "Too many others ask at the moment.\n");
    hold(request);
    return MHD_YES;
}

/* Answering. */

/* A mapping of a memory file that is sealed against changes and truncation (page_seal()). */
struct view {
    void *data;
    size_t length;
};

static void free_view(void *arg)
{
    struct view *view = arg;
    munmap(view->data, view->length);
    free(view);
}

static struct MHD_Response *map_file_as_response(int file, size_t length)
{
    int seals = fcntl(file, F_GET_SEALS);
    if (seals < 0 || !(seals & F_SEAL_SHRINK) || !length)
        return NULL;
    void *data = mmap(NULL, length, PROT_READ, MAP_SHARED, file, 0);
    if (data == MAP_FAILED)
        return NULL;
    struct view *view = xmalloc(sizeof(*view));
    *view = (struct view){data, length};
    struct MHD_Response *response =
        MHD_create_response_from_buffer_with_free_callback_cls(length, view->data, free_view, view);
    if (!response)
        free_view(view);
    return response;
}

static struct MHD_Response *new_response(struct ipc_message *message)
{
    const char *body = ipc_text(message, HTTP_BODY), *length = ipc_text(message, HTTP_LENGTH);
    int file = message->files[0];
    if (!body || !length)
        return NULL;
    return file < 0 ? new_note(body, MHD_RESPMEM_MUST_COPY)
                    : map_file_as_response(file, strtoull(length, NULL, 10));
}

bool requests_answer(struct requests *requests, struct ipc_message *message)
{
    struct request *request = requests->first;
    while (request && request->number != message->number)
        request = request->next;
    if (!request || request->status)
        return request;
    const char *status = ipc_text(message, HTTP_STATUS);
    request->status = status ? (unsigned)strtoul(status, NULL, 10) : 0;
    request->response = new_response(message);
    if (request->response)
        http_child_add_headers(request->response, message, HTTP_HEADERS);
    if (!request->response || request->status < MHD_HTTP_OK)
        request->status = MHD_HTTP_SERVICE_UNAVAILABLE;
    let_go(request);
    return true;
}

/* Send the reply once a suspended connection has been resumed. */
static enum MHD_Result answer(struct request *request)
{
    struct MHD_Response *response = request->response;
    if (!response)
        return answer_busy(request->connection, "The agent does not answer.\n");
    MHD_add_response_header(response, "X-Content-Type-Options", "nosniff");
    enum MHD_Result result = MHD_queue_response(request->connection, request->status, response);
    MHD_destroy_response(response);
    request->response = NULL;
    return result;
}

enum MHD_Result request_on_call(struct requests *requests, struct MHD_Connection *connection,
                                const char *url, const char *method, struct request **state)
{
    return *state ? answer(*state) : begin(requests, connection, url, method, state);
}

void request_end(struct request *request)
{
    if (!request)
        return;
    struct request **place = &request->all->first;
    while (*place != request)
        place = &(*place)->next;
    *place = request->next;
    if (request->response)
        MHD_destroy_response(request->response);
    free(request);
}

void requests_cut(struct requests *requests)
{
    int64_t now = milliseconds_now();
    for (struct request *request = requests->first; request; request = request->next)
        if (!request->status && now - request->since > ANSWER_MS)
            let_go(request);
}

void requests_release(struct requests *requests)
{
    requests->ending = true;
    for (struct request *request = requests->first; request; request = request->next)
        let_go(request);
}
