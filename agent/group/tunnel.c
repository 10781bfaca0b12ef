/*
 * The ring channel RING_FORWARD, with tunnels that carry a NETCONF session to another member. Each
 * end of a tunnel is a stream socket, which that member's NETCONF server reads and writes.
 */
#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "agent/group/internal.h"

#define TUNNELS_MAX 128
#define READ_SIZE 65536
#define USER_SIZE 512

/* A tunnel is closed if this many bytes are waiting because its local end does not read. */
#define WAITING_MAX ((size_t)256 << 20)

enum packet_kind { OPEN, OPEN_FOR_ROOT, DATA, CLOSE };

/*
 * The header of a message, in network byte order. After OPEN comes the user's name, and after DATA
 * come the session's bytes.
 */
struct head {
    uint32_t kind, to;
    uint32_t opener, number; /* together they identify the tunnel */
};

struct group_tunnel {
    uv_pipe_t pipe; /* must be the first field */
    uv_shutdown_t shutdown;
    struct group_tunnel *next;
    struct group *group;
    uint32_t peer, opener, number;
    struct head head; /* directly precedes 'input', so that both are sent as one message */
    char input[READ_SIZE];
};

static bool send_packet(struct group *group, struct head head, const void *body, size_t size)
{
    char packet[sizeof(head) + USER_SIZE];
    head = (struct head){htonl(head.kind), htonl(head.to), htonl(head.opener), htonl(head.number)};
    memcpy(mempcpy(packet, &head, sizeof(head)), body, size);
    return group_send(group, RING_FORWARD, packet, sizeof(head) + size);
}

static void on_closed(uv_handle_t *handle)
{
    free(handle);
}

static void end(struct group_tunnel *tunnel)
{
    struct group *group = tunnel->group;
    struct group_tunnel **place = &group->tunnels;
    while (*place != tunnel)
        place = &(*place)->next;
    *place = tunnel->next;
    group->tunnel_count--;
    send_packet(group, (struct head){CLOSE, tunnel->peer, tunnel->opener, tunnel->number}, "", 0);
    uv_close((uv_handle_t *)&tunnel->pipe, on_closed);
}

/* Forwarding from the local socket to the other member. */

static void on_room(uv_handle_t *handle, size_t suggested, uv_buf_t *buffer)
{
    *buffer = uv_buf_init(((struct group_tunnel *)handle)->input, READ_SIZE);
}

static void on_read(uv_stream_t *stream, ssize_t size, const uv_buf_t *buffer)
{
    struct group_tunnel *tunnel = (struct group_tunnel *)stream;
    const char *packet = (const char *)tunnel + offsetof(struct group_tunnel, head);
    if (size < 0 || (size && !group_send(tunnel->group, RING_FORWARD, packet,
                                         sizeof(struct head) + (size_t)size)))
        end(tunnel);
}

/*
 * Create a tunnel on the socket 'fd', and take ownership of the socket. Return NULL if there is no
 * room for another tunnel.
 */
static struct group_tunnel *begin(struct group *group, int fd, uint32_t peer, uint32_t opener,
                                  uint32_t number)
{
    if (group->tunnel_count >= TUNNELS_MAX) {
        close(fd);
        return NULL;
    }
    struct group_tunnel *tunnel = xcalloc(1, sizeof(*tunnel));
    tunnel->group = group;
    tunnel->peer = peer;
    tunnel->opener = opener;
    tunnel->number = number;
    tunnel->head = (struct head){htonl(DATA), htonl(peer), htonl(opener), htonl(number)};
    tunnel->next = group->tunnels;
    group->tunnels = tunnel;
    group->tunnel_count++;
    uv_pipe_init(&group->agent->loop, &tunnel->pipe, 0);
    uv_pipe_open(&tunnel->pipe, fd);
    uv_read_start((uv_stream_t *)&tunnel->pipe, on_room, on_read);
    return tunnel;
}

/* A request for a tunnel, on its way to the core thread. */
struct opening {
    struct agent *agent;
    int fd;
    uint32_t member;
    bool recovery;
    char user[USER_SIZE];
};

static void open_on_core(void *arg)
{
    struct opening *opening = arg;
    struct group *group = opening->agent->group;
    const struct group_peer *peer = group_peer(group, opening->member);
    const struct head head = {opening->recovery ? OPEN_FOR_ROOT : OPEN, opening->member,
                              group->membership.self, ++group->last_tunnel};
    struct group_tunnel *tunnel = begin(group, opening->fd, head.to, head.opener, head.number);
    if (tunnel && (!peer || !peer->present ||
                   !send_packet(group, head, opening->user, strlen(opening->user))))
        end(tunnel);
    free(opening);
}

int group_open_tunnel(struct agent *agent, uint32_t member, const char *user, bool recovery)
{
    int ends[2];
    if (strlen(user) >= USER_SIZE || socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends))
        return -1;
    struct opening *opening = xmalloc(sizeof(*opening));
    *opening = (struct opening){agent, ends[1], member, recovery, ""};
    memcpy(opening->user, user, strlen(user) + 1);
    if (agent_post(agent, open_on_core, opening))
        return ends[0];
    free(opening);
    close(ends[0]);
    close(ends[1]);
    return -1;
}

/* Forwarding from the other member to the local socket. */

static void accept_tunnel(struct group *group, uint32_t sender, const struct head *head,
                          const char *name, size_t size)
{
    const struct roster_member *member = roster_find(&group->membership.roster, sender);
    char user[USER_SIZE] = "";
    int ends[2];
    if (size && size < sizeof(user) && !memchr(name, '\0', size) && member && group->server &&
        !socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends)) {
        memcpy(user, name, size);
        if (begin(group, ends[0], sender, sender, head->number)) {
            group->server->serve(group->agent, ends[1], user, roster_first_address(member),
                                 head->kind == OPEN_FOR_ROOT);
            return;
        }
        close(ends[1]);
    }
    send_packet(group, (struct head){CLOSE, sender, sender, head->number}, "", 0);
}

static void on_written(uv_write_t *request, int status)
{
    free(request);
}

static bool pass_on(struct group_tunnel *tunnel, const char *bytes, size_t size)
{
    uv_stream_t *stream = (uv_stream_t *)&tunnel->pipe;
    uv_write_t *request = uv_stream_get_write_queue_size(stream) < WAITING_MAX
                              ? malloc(sizeof(*request) + size)
                              : NULL;
    if (!request)
        return false;
    const uv_buf_t buffer = uv_buf_init(memcpy(request + 1, bytes, size), (unsigned)size);
    if (!uv_write(request, stream, &buffer, 1, on_written))
        return true;
    free(request);
    return false;
}

/* An end of the input alone would say that the client still awaits its replies. */
static void hang_up(uv_shutdown_t *request, int status)
{
    uv_os_fd_t socket;
    if (!uv_fileno((uv_handle_t *)request->handle, &socket))
        shutdown(socket, SHUT_RDWR);
}

static void on_message(void *arg, uint32_t sender, const void *data, size_t size)
{
    struct group *group = arg;
    struct head head;
    if (size < sizeof(head))
        return;
    memcpy(&head, data, sizeof(head));
    head = (struct head){ntohl(head.kind), ntohl(head.to), ntohl(head.opener), ntohl(head.number)};
    const char *body = (const char *)data + sizeof(head);
    size -= sizeof(head);
    if (head.to != group->membership.self)
        return;
    struct group_tunnel *tunnel = group->tunnels;
    while (tunnel && (tunnel->peer != sender || tunnel->opener != head.opener ||
                      tunnel->number != head.number))
        tunnel = tunnel->next;
    if (!tunnel && (head.kind == OPEN || head.kind == OPEN_FOR_ROOT))
        accept_tunnel(group, sender, &head, body, size);
    else if (tunnel && head.kind == DATA && !pass_on(tunnel, body, size))
        end(tunnel);
    /* Shut down after the queued data have been written. The NETCONF server then closes its end. */
    else if (tunnel && head.kind == CLOSE && uv_is_writable((uv_stream_t *)&tunnel->pipe))
        uv_shutdown(&tunnel->shutdown, (uv_stream_t *)&tunnel->pipe, hang_up);
}

static void on_changed(void *arg, const uint32_t *present, size_t count)
{
    struct group *group = arg;
    for (struct group_tunnel *tunnel = group->tunnels, *next; tunnel; tunnel = next) {
        const struct group_peer *peer = group_peer(group, tunnel->peer);
        next = tunnel->next;
        if (!peer || !peer->present)
            end(tunnel);
    }
}

void group_tunnels_open(struct group *group)
{
    group_listen(group, RING_FORWARD, &(struct ring_listener){on_message, on_changed, group});
}

void group_tunnels_close(struct group *group)
{
    while (group->tunnels)
        end(group->tunnels);
}
