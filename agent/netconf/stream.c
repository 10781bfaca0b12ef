/*
 * Relays bytes between a client's stream socket and its NETCONF session, through the session's link
 * (wire/link.h).
 */
#include <errno.h>
#include <poll.h>
#include <sys/socket.h>

#include "agent/netconf/internal.h"

/* Send the link's pending output, as much as the client accepts. */
static bool send_output(int socket, struct link *link)
{
    size_t length;
    for (;;) {
        const char *bytes = link_unsent(link, &length);
        if (!length)
            return true;
        ssize_t count = send(socket, bytes, length, MSG_DONTWAIT | MSG_NOSIGNAL);
        if (count < 0)
            return errno == EAGAIN || errno == EINTR;
        link_sent(link, (size_t)count);
    }
}

static bool take_input(int socket, struct link *link)
{
    char bytes[32768];
    ssize_t count = recv(socket, bytes, sizeof(bytes), MSG_DONTWAIT);
    if (count < 0)
        return errno == EAGAIN || errno == EINTR;
    if (count)
        link_input(link, bytes, (size_t)count);
    else
        link_input_end(link);
    return true;
}

/* Wait until the socket or the link is ready, and relay the data. Return false when finished. */
static bool carry(int socket, struct link *link, bool hang_up_cuts)
{
    size_t unsent;
    link_unsent(link, &unsent);
    bool taking = !link->gone && !link->input_ended && link_wants_input(link);
    struct pollfd ready[] = {
        {.fd = taking || unsent || hang_up_cuts || !link->abandoned ? socket : -1,
         .events = (taking ? POLLIN : 0) | (unsent ? POLLOUT : 0)},
        /* Watch for the end of the session even while the client is slow to read. */
        {.fd = link->gone ? -1 : link->near, .events = POLLIN},
        {.fd = unsent ? -1 : link->wake, .events = POLLIN},
    };
    if (link->gone && !unsent)
        return false;
    int count = poll(ready, 3, link->gone ? LINK_LINGER_MS : -1);
    if (count <= 0)
        return count < 0 || !link->gone;
    if (ready[0].revents & POLLHUP)
        link_abandon(link);
    bool cut = hang_up_cuts && !taking && ready[0].revents & POLLHUP;
    if (cut || ready[0].revents & (POLLERR | POLLNVAL))
        return false;
    if (taking && ready[0].revents & ~POLLOUT && !take_input(socket, link))
        return false;
    if (ready[1].revents || ready[2].revents)
        link_output(link);
    return send_output(socket, link);
}

void stream_carry(int socket, struct link *link, bool hang_up_cuts)
{
    while (carry(socket, link, hang_up_cuts)) {
    }
    link_cut(link);
    link_unref(link);
}
