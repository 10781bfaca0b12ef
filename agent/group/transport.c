#include "agent/group/transport.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "agent/group/group.h"
#include "agent/program/child_watch.h"
#include "base/string_match.h"
#include "base/timer.h"

/* The delay before noria-group is restarted. It doubles from AGAIN_MS up to AGAIN_MAX_MS. */
#define AGAIN_MS 250
#define AGAIN_MAX_MS 4000

#define GRACE_MS 2500 /* time for noria-group to wait for corosync's exit */
#define READ_SIZE 65536
#define NUMBERS_MAX 128

/* The socket to one noria-group process. It is freed later, by the event loop's close callback. */
struct connection {
    uv_pipe_t pipe;
    struct transport *transport; /* NULL while the connection is closing */
    char *input;
    size_t length, room;
};

struct transport {
    struct transport_events events;
    struct membership membership;
    unsigned timeout_ms;
    struct program *program;
    struct child_watch *watch, *corosync_watch;
    struct connection *connection;
    uv_timer_t *again;
    unsigned again_ms;
    bool held;
    char fault[400];      /* the reason for exiting that noria-group has printed */
    char last_error[200]; /* the last error of corosync */
};

/* Writing. */

struct writing {
    uv_write_t request;
    char data[];
};

static void on_written(uv_write_t *request, int status)
{
    free(request);
}

static bool send_frame(struct transport *transport, struct ring_frame frame, const void *body)
{
    struct writing *writing =
        transport->connection ? malloc(sizeof(*writing) + sizeof(frame) + frame.size) : NULL;
    if (!writing)
        return false;
    memcpy(writing->data, &frame, sizeof(frame));
    if (frame.size)
        memcpy(writing->data + sizeof(frame), body, frame.size);
    const uv_buf_t buffer = uv_buf_init(writing->data, sizeof(frame) + frame.size);
    if (!uv_write(&writing->request, (uv_stream_t *)&transport->connection->pipe, &buffer, 1,
                  on_written))
        return true;
    free(writing);
    return false;
}

bool transport_send(struct transport *transport, enum ring_channel channel, const void *data,
                    size_t size)
{
    const struct ring_frame frame = {RING_FRAME_MESSAGE, channel, 0, (uint32_t)size};
    return size <= RING_MESSAGE_MAX && send_frame(transport, frame, data);
}

static bool send_body(struct transport *transport, enum ring_frame_kind kind, const void *body,
                      size_t size)
{
    return send_frame(transport, (struct ring_frame){.kind = kind, .size = (uint32_t)size}, body);
}

/*
 * Send the links, the other members' ids and corosync.conf to noria-group. If that fails, stop the
 * process so that it is restarted.
 */
static void send_configuration(struct transport *transport)
{
    const struct membership *membership = &transport->membership;
    uint32_t watched[1 + GROUP_MEMBERS_MAX] = {membership->roster.link_mask};
    size_t count = 1;
    struct utsname node = {0};
    uname(&node);
    for (size_t i = 0; i < membership->roster.count; i++)
        if (membership->roster.members[i].id != membership->self)
            watched[count++] = membership->roster.members[i].id;
    AUTO_FREE char *text =
        membership_corosync_conf(membership, node.nodename, transport->timeout_ms);
    if (!send_body(transport, RING_FRAME_WATCH, watched, count * sizeof(*watched)) ||
        !send_body(transport, RING_FRAME_CONF, text, strlen(text)))
        program_hasten(transport->program, 0);
}

/* Reading. */

static void on_closed(uv_handle_t *handle)
{
    struct connection *connection = (struct connection *)handle;
    free(connection->input);
    free(connection);
}

static void disconnect(struct transport *transport)
{
    struct connection *connection = transport->connection;
    if (!connection)
        return;
    transport->connection = NULL;
    connection->transport = NULL;
    uv_close((uv_handle_t *)&connection->pipe, on_closed);
}

/*
 * libuv's allocation callback: provide room for the whole frame that is being read. If out of
 * memory, libuv reports UV_ENOBUFS.
 */
static void on_room(uv_handle_t *handle, size_t suggested, uv_buf_t *buffer)
{
    struct connection *connection = (struct connection *)handle;
    struct ring_frame frame = {0};
    if (connection->length >= sizeof(frame))
        memcpy(&frame, connection->input, sizeof(frame));
    const size_t needed = sizeof(frame) + frame.size;
    const size_t room = needed > READ_SIZE ? needed : READ_SIZE;
    *buffer = uv_buf_init(NULL, 0);
    if (frame.size > RING_MESSAGE_MAX)
        return;
    char *input = room == connection->room ? connection->input : realloc(connection->input, room);
    if (!input)
        return;
    connection->input = input;
    connection->room = room;
    *buffer = uv_buf_init(input + connection->length, (unsigned)(room - connection->length));
}

static void take_frame(struct transport *transport, const struct ring_frame *frame,
                       const char *body)
{
    const struct transport_events *events = &transport->events;
    uint32_t numbers[NUMBERS_MAX];
    if (frame->kind == RING_FRAME_MESSAGE) {
        if (frame->channel < RING_CHANNELS)
            events->message(events->arg, frame->channel, frame->sender, body, frame->size);
    } else if (frame->size <= sizeof(numbers)) {
        memcpy(numbers, body, frame->size);
        transport->again_ms = AGAIN_MS;
        transport->last_error[0] = '\0';
        events->numbers(events->arg, frame->kind, numbers, frame->size / sizeof(*numbers));
    }
}

static void on_read(uv_stream_t *stream, ssize_t size, const uv_buf_t *buffer)
{
    struct connection *connection = (struct connection *)stream;
    struct ring_frame frame;
    size_t at = 0;
    if (size < 0) {
        disconnect(connection->transport); /* noria-group exits when its socket closes */
        return;
    }
    connection->length += (size_t)size;
    while (connection->transport && connection->length - at >= sizeof(frame)) {
        memcpy(&frame, connection->input + at, sizeof(frame));
        if (connection->length - at - sizeof(frame) < frame.size)
            break;
        take_frame(connection->transport, &frame, connection->input + at + sizeof(frame));
        at += sizeof(frame) + frame.size;
    }
    connection->length -= at;
    if (at)
        memmove(connection->input, connection->input + at, connection->length);
}

/* The process. */

static struct program *start_program(uv_loop_t *loop, const struct membership *membership,
                                     const char *command, unsigned links,
                                     struct program_options options)
{
    static const struct program_variable nothing = {0};
    const struct roster_member *self = roster_find(&membership->roster, membership->self);
    char port[8], *arguments[4 + GROUP_LINKS_MAX] = {"noria-group", (char *)command, port};
    snprintf(port, sizeof(port), "%u", (unsigned)membership->port);
    for (size_t link = 0; link < roster_link_span(&membership->roster); link++)
        arguments[3 + link] = links >> link & 1 ? (char *)self->addresses[link] : "";
    options.arguments = arguments;
    options.variables = &nothing;
    options.output_max = 1024;
    options.joined = true;
    options.grace_ms = GRACE_MS;
    return program_start(loop, &options);
}

static void on_line(void *arg, const char *line)
{
    struct transport *transport = arg;
    const char *text = strstr(line, "] ");
    log_debug(AREA_GROUP, "corosync: %s", line);
    if (starts_with(line, RING_FAULT) && !*transport->fault)
        snprintf(transport->fault, sizeof(transport->fault), "%s", line + strlen(RING_FAULT));
    /*
     * Remember corosync's last error. Skip those about buffers, which an unprivileged corosync
     * prints at every start.
     */
    if (text && starts_with(line, "error") && !strstr(line, "buffer") && !strstr(line, "exiting"))
        snprintf(transport->last_error, sizeof(transport->last_error), "%s", text + 2);
}

static void start(uv_timer_t *timer);

static void start_later(struct transport *transport, const char *reason)
{
    uv_timer_start(transport->again, start, transport->again_ms, 0);
    if (transport->again_ms < AGAIN_MAX_MS)
        transport->again_ms *= 2;
    disconnect(transport);
    transport->events.failed(transport->events.arg, reason);
}

static void on_end(void *arg, const struct program_result *result)
{
    struct transport *transport = arg;
    char ending[PROGRAM_ENDING_SIZE], reason[640];
    transport->program = NULL;
    if (*transport->fault)
        snprintf(reason, sizeof(reason), "%s%s%s", transport->fault,
                 *transport->last_error ? " It said: " : "", transport->last_error);
    else
        snprintf(reason, sizeof(reason), "noria-group %s.", program_ending(result, ending));
    start_later(transport, reason);
}

/*
 * Start noria-group and send it its key and configuration. Return NULL on success, or else the
 * reason.
 */
static const char *launch(struct transport *transport)
{
    uv_loop_t *loop = transport->again->loop;
    const struct group_key *key = &transport->membership.key;
    int ends[2];
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends))
        return "The agent lacks memory or descriptors for noria-group.";
    struct connection *connection = xcalloc(1, sizeof(*connection));
    connection->transport = transport;
    transport->connection = connection;
    transport->fault[0] = transport->last_error[0] = '\0';
    uv_pipe_init(loop, &connection->pipe, 0);
    uv_pipe_open(&connection->pipe, ends[0]);
    uv_read_start((uv_stream_t *)&connection->pipe, on_room, on_read);
    transport->program =
        start_program(loop, &transport->membership, "run", transport->membership.roster.link_mask,
                      (struct program_options){
                          .socket = &ends[1], .line = on_line, .done = on_end, .arg = transport});
    close(ends[1]);
    if (!send_body(transport, RING_FRAME_KEY, key->text, strlen(key->text)) ||
        (transport->held && !send_body(transport, RING_FRAME_HOLD, "", 0)))
        program_hasten(transport->program, 0);
    else
        send_configuration(transport);
    return NULL;
}

static void start(uv_timer_t *timer)
{
    const char *fault = launch(timer->data);
    if (fault)
        start_later(timer->data, fault);
}

struct transport *transport_start(uv_loop_t *loop, const struct membership *membership,
                                  unsigned timeout_ms, const struct transport_events *events)
{
    struct transport *transport = xmalloc(sizeof(*transport));
    *transport = (struct transport){.events = *events,
                                    .membership = *membership,
                                    .timeout_ms = timeout_ms,
                                    .again = timer_new(loop, transport),
                                    .again_ms = AGAIN_MS};
    transport->watch = child_watch_start(
        loop, &(struct child_watch_options){.name = "noria-group", .program = &transport->program});
    transport->corosync_watch = child_watch_start(
        loop, &(struct child_watch_options){
                  .name = "corosync", .program = &transport->program, .grandchild = true});
    uv_timer_start(transport->again, start, 0, 0);
    return transport;
}

void transport_hold(struct transport *transport)
{
    transport->held = true;
    if (!launch(transport)) /* on failure the timer retries, and reports the fault */
        uv_timer_stop(transport->again);
}

void transport_release(struct transport *transport)
{
    if (transport->held && transport->connection &&
        !send_body(transport, RING_FRAME_RELEASE, "", 0))
        program_hasten(transport->program, 0);
    transport->held = false;
}

void transport_update(struct transport *transport, const struct membership *membership,
                      unsigned timeout_ms)
{
    transport->membership.roster = membership->roster;
    transport->timeout_ms = timeout_ms;
    if (transport->connection)
        send_configuration(transport);
}

void transport_end(struct transport *transport)
{
    if (!transport)
        return;
    child_watch_end(transport->watch);
    child_watch_end(transport->corosync_watch);
    program_cancel(transport->program);
    disconnect(transport);
    timer_free(transport->again);
    free(transport);
}

struct program *transport_check(uv_loop_t *loop, const struct membership *membership,
                                unsigned links,
                                void (*done)(void *arg, const struct program_result *result),
                                void *arg)
{
    return start_program(loop, membership, "check", links,
                         (struct program_options){.limit_ms = 30000, .done = done, .arg = arg});
}

enum outcome transport_check_result(const struct program_result *result, struct error *err)
{
    char ending[PROGRAM_ENDING_SIZE];
    const char *fault = strstr(result->output.text, RING_FAULT);
    if (!result->fault && !result->status)
        return DONE;
    if (!fault)
        return fail(err, TAG_OPERATION_FAILED, NULL, "noria-group %s.",
                    program_ending(result, ending));
    fault += strlen(RING_FAULT);
    return refuse(err, TAG_OPERATION_FAILED, NULL, "%.*s", (int)strcspn(fault, "\n"), fault);
}
