#include "agent/snmp/noria-snmp/unsent.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "base/milliseconds.h"

/* A manager is disconnected if it reads no data for this many milliseconds. */
#define PATIENCE 5000

/* No further reply is buffered once more than this many bytes are waiting. */
#define KEPT_MAX ((size_t)4 << 20)

/* Send without blocking. Return the number of bytes sent, or -1 if the connection is broken. */
static ssize_t send_some(int socket, const char *octets, size_t length)
{
    size_t sent = 0;
    while (sent < length) {
        ssize_t part = send(socket, octets + sent, length - sent, MSG_DONTWAIT | MSG_NOSIGNAL);
        if (part < 0 && errno == EAGAIN)
            break;
        if (part < 0 && errno != EINTR)
            return -1;
        sent += part > 0 ? (size_t)part : 0;
    }
    return (ssize_t)sent;
}

bool unsent_add(struct unsent *unsent, int socket, const char *octets, size_t length)
{
    ssize_t sent = unsent->octets ? 0 : send_some(socket, octets, length);
    if (sent < 0 || unsent->length - unsent->sent > KEPT_MAX)
        return false;
    size_t left = length - (size_t)sent;
    if (!left)
        return true;
    char *kept = realloc(unsent->octets, unsent->length + left);
    if (!kept)
        return false;
    if (!unsent->octets)
        unsent->since = milliseconds_now();
    memcpy(kept + unsent->length, octets + sent, left);
    unsent->octets = kept;
    unsent->length += left;
    return true;
}

bool unsent_resume(struct unsent *unsent, int socket)
{
    if (!unsent->octets)
        return true;
    ssize_t sent = send_some(socket, unsent->octets + unsent->sent, unsent->length - unsent->sent);
    if (sent < 0 || (!sent && !unsent_wait(unsent)))
        return false;
    if (sent)
        unsent->since = milliseconds_now();
    unsent->sent += (size_t)sent;
    if (unsent->sent == unsent->length)
        unsent_clear(unsent);
    return true;
}

int unsent_wait(const struct unsent *unsent)
{
    if (!unsent->octets)
        return -1;
    int64_t left = unsent->since + PATIENCE - milliseconds_now();
    return left > 0 ? (int)left : 0;
}

void unsent_clear(struct unsent *unsent)
{
    free(unsent->octets);
    *unsent = (struct unsent){0};
}
