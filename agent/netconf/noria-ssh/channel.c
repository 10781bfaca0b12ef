/*
 * Relays data between a client's SSH channels and its NETCONF sessions. The agent serves each
 * session at the other end of a stream socket. Data that the receiver does not accept yet stays
 * with the sender.
 */
#include <errno.h>
#include <libssh/callbacks.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "agent/netconf/noria-ssh/client.h"
#include "agent/netconf/wire/ssh_questions.h"
#include "base/alloc.h"
#include "base/log.h"
#include "base/milliseconds.h"

/* The most sessions that a client may have over one connection. */
#define CHANNELS_MAX 8

/*
 * The most bytes passed to libssh at once. Without this limit, libssh would buffer as much as the
 * client's SSH window allows, up to 4 GB.
 */
#define PIECE_MAX ((size_t)256 << 10)

/* How long a client may take to close a channel that has ended, in ms. */
#define LINGER_MS 10000

/*
 * The pause before output is offered again during a key exchange, in ms. libssh takes no output
 * then, and does not report the end of the exchange.
 */
#define REKEY_PAUSE_MS 20

struct channel {
    struct client *client;
    ssh_channel channel;
    int session;      /* The socket to the agent, or -1 until the client requests the subsystem. */
    short watched;    /* The poll events that are watched on that socket. */
    bool held;        /* libssh may hold input, or an EOF, that the session has not accepted yet. */
    bool rekeying;    /* libssh has not taken the last output, because it exchanges keys. */
    bool eof;         /* The client has sent EOF. */
    bool hung_up;     /* The session has ended. Its last output may still have to be sent. */
    bool ended;       /* We have closed the channel. */
    bool closed;      /* The client has closed the channel. */
    int64_t deadline; /* The deadline for the client's next step, in ms, or 0 for none. */
    struct ssh_channel_callbacks_struct callbacks;
    struct channel *next;
    char rest[32768]; /* Input that was read from libssh but not yet accepted by the session. */
    size_t from, to;  /* The range of pending bytes in `rest`. */
};

/* The socket to the agent's session. */

/* Only record a hang-up. channels_serve() does the reading and writing. */
static int on_ready(socket_t socket, int events, void *arg)
{
    struct channel *channel = arg;
    channel->hung_up = channel->hung_up || events & (POLLHUP | POLLERR);
    return 0;
}

static void watch(struct channel *channel, short events)
{
    if (channel->watched == events)
        return;
    if (channel->watched)
        ssh_event_remove_fd(channel->client->event, channel->session);
    if (events)
        ssh_event_add_fd(channel->client->event, channel->session, events, on_ready, channel);
    channel->watched = events;
}

/*
 * Write to the session and return how many bytes it accepted: 0 if its socket is full. Data for a
 * dead session is dropped and counts as accepted.
 */
static size_t give_session(const struct channel *channel, const char *data, size_t length)
{
    ssize_t sent = send(channel->session, data, length, MSG_DONTWAIT | MSG_NOSIGNAL);
    if (sent >= 0)
        return (size_t)sent;
    return errno == EAGAIN || errno == EINTR ? 0 : length;
}

/* Pass the input that libssh has buffered to the session, as much as the session accepts. */
static void pass_held(struct channel *channel)
{
    while (channel->held) {
        if (channel->from == channel->to) {
            int count = ssh_channel_read_nonblocking(channel->channel, channel->rest,
                                                     (uint32_t)sizeof(channel->rest), 0);
            channel->from = 0;
            channel->to = count > 0 ? (size_t)count : 0;
            channel->held = count > 0;
            if (count <= 0 && channel->eof)
                shutdown(channel->session, SHUT_WR);
            continue;
        }
        size_t took =
            give_session(channel, channel->rest + channel->from, channel->to - channel->from);
        channel->from += took;
        if (!took)
            return;
    }
}

static void end_channel(struct channel *channel)
{
    channel->ended = true;
    channel->deadline = milliseconds_now() + LINGER_MS;
    watch(channel, 0);
    ssh_channel_request_send_exit_status(channel->channel, 0);
    ssh_channel_send_eof(channel->channel);
    ssh_channel_close(channel->channel);
}

/*
 * Return how many bytes may be written to the channel. It is 0 while libssh has unsent data,
 * because an open SSH window does not mean that the connection can take more.
 */
static size_t room_of(const struct channel *channel)
{
    size_t window = ssh_channel_window_size(channel->channel);
    if (ssh_get_status(channel->client->ssh) & SSH_WRITE_PENDING)
        return 0;
    return window < PIECE_MAX ? window : PIECE_MAX;
}

/* Send the session's output to the client, as far as the client's window allows. */
static void send_output(struct channel *channel)
{
    static char piece[PIECE_MAX];
    size_t room;
    channel->rekeying = false;
    while (!channel->rekeying && (room = room_of(channel))) {
        const ssize_t count = recv(channel->session, piece, room, MSG_DONTWAIT | MSG_PEEK);
        if (count < 0 && (errno == EAGAIN || errno == EINTR))
            return;
        const int taken =
            count > 0 ? ssh_channel_write(channel->channel, piece, (uint32_t)count) : -1;
        if (taken < 0 ||
            (taken && recv(channel->session, piece, (size_t)taken, MSG_DONTWAIT) != taken)) {
            end_channel(channel);
            return;
        }
        channel->rekeying = taken < count;
    }
}

static void serve_channel(struct channel *channel)
{
    if (channel->session < 0 || channel->ended)
        return;
    send_output(channel);
    if (channel->ended)
        return;
    pass_held(channel);
    if (channel->hung_up && !channel->deadline)
        channel->deadline = milliseconds_now() + LINGER_MS;
    /* Stop watching for POLLHUP once it was seen, or it would be reported again and again. */
    watch(channel, (short)((room_of(channel) && !channel->rekeying ? POLLIN : 0) |
                           (channel->held ? POLLOUT : 0) | (channel->hung_up ? 0 : POLLHUP)));
}

/* Callbacks for the client's actions on a channel. */

static int on_data(ssh_session ssh, ssh_channel ssh_channel, void *data, uint32_t length,
                   int is_stderr, void *arg)
{
    struct channel *channel = arg;
    if (channel->session < 0 || channel->ended || is_stderr)
        return (int)length;
    /*
     * Bytes that this callback does not consume stay in libssh's buffer. The SSH window then
     * shrinks, which makes the client stop sending.
     */
    size_t took = channel->held ? 0 : give_session(channel, data, length);
    channel->held = took < length;
    return (int)took;
}

static void on_eof(ssh_session ssh, ssh_channel ssh_channel, void *arg)
{
    struct channel *channel = arg;
    channel->eof = channel->held = true;
}

static void on_close(ssh_session ssh, ssh_channel ssh_channel, void *arg)
{
    ((struct channel *)arg)->closed = true;
}

static int on_subsystem(ssh_session ssh, ssh_channel ssh_channel, const char *subsystem, void *arg)
{
    struct channel *channel = arg;
    const char *const no_texts[] = {NULL};
    if (!channel->client->logged_in || channel->session >= 0 || strcmp(subsystem, "netconf"))
        return SSH_ERROR;
    client_ask(channel->client, SSH_SESSION, no_texts, &channel->session);
    channel->deadline = channel->session >= 0 ? 0 : channel->deadline;
    return channel->session >= 0 ? SSH_OK : SSH_ERROR;
}

/*
 * Clients routinely request a terminal and environment variables, and some disconnect if that is
 * refused. These requests are therefore granted, but have no effect.
 */

static int on_terminal(ssh_session ssh, ssh_channel ssh_channel, const char *kind, int columns,
                       int rows, int width, int height, void *arg)
{
    return SSH_OK;
}

static int on_window(ssh_session ssh, ssh_channel ssh_channel, int columns, int rows, int width,
                     int height, void *arg)
{
    return SSH_OK;
}

static int on_variable(ssh_session ssh, ssh_channel ssh_channel, const char *name,
                       const char *value, void *arg)
{
    return SSH_OK;
}

ssh_channel channel_open(ssh_session ssh, void *arg)
{
    struct client *client = arg;
    if (!client->logged_in || client->channel_count == CHANNELS_MAX)
        return NULL;
    ssh_channel opened = ssh_channel_new(ssh);
    if (!opened)
        return NULL;
    struct channel *channel = xcalloc(1, sizeof(*channel));
    channel->channel = opened;
    channel->client = client;
    channel->session = -1;
    channel->deadline = client_deadline(client);
    channel->callbacks = (struct ssh_channel_callbacks_struct){
        .userdata = channel,
        .channel_data_function = on_data,
        .channel_eof_function = on_eof,
        .channel_close_function = on_close,
        .channel_pty_request_function = on_terminal,
        .channel_pty_window_change_function = on_window,
        .channel_env_request_function = on_variable,
        .channel_subsystem_request_function = on_subsystem,
    };
    ssh_callbacks_init(&channel->callbacks);
    ssh_set_channel_callbacks(channel->channel, &channel->callbacks);
    channel->next = client->channels;
    client->channels = channel;
    client->channel_count++;
    return channel->channel;
}

/* Managing the list of channels. */

static void free_channel(struct channel *channel)
{
    if (channel->session >= 0) {
        watch(channel, 0);
        close(channel->session);
    }
    ssh_remove_channel_callbacks(channel->channel, &channel->callbacks);
    ssh_channel_free(channel->channel);
    channel->client->channel_count--;
    free(channel);
}

/* Whether the client has closed the channel or missed its deadline. A missed deadline is logged. */
static bool is_over(const struct channel *channel)
{
    if (channel->closed || !channel->deadline || milliseconds_now() < channel->deadline)
        return channel->closed;
    if (channel->session < 0)
        client_too_slow(channel->client, "ask for the subsystem");
    else
        client_log(channel->client, LOG_LEVEL_INFO, "%s took too long to take what it was sent",
                   channel->client->host);
    return true;
}

void channels_serve(struct client *client)
{
    struct channel **place = &client->channels;
    while (*place) {
        struct channel *channel = *place;
        if (is_over(channel)) {
            *place = channel->next;
            free_channel(channel);
            if (!client->channels)
                client->deadline = client_deadline(client);
        } else {
            serve_channel(channel);
            place = &channel->next;
        }
    }
}

int64_t channels_deadline(const struct client *client)
{
    int64_t next = INT64_MAX;
    for (const struct channel *c = client->channels; c; c = c->next) {
        const int64_t due = c->rekeying ? milliseconds_now() + REKEY_PAUSE_MS : c->deadline;
        if (due && due < next)
            next = due;
    }
    return next;
}

void channels_free(struct client *client)
{
    while (client->channels) {
        struct channel *next = client->channels->next;
        free_channel(client->channels);
        client->channels = next;
    }
}
