#include "agent/snmp/library/ahead.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>

#include "base/log.h"

/* Microseconds to wait. */
#define WAIT 5000

/* What was taken and is not read yet. There is one SNMP thread. */
static struct {
    netsnmp_transport *transport; /* Whose it is; NULL: nothing. */
    ssize_t length;               /* 0: the end of the connection. */
    ssize_t read;                 /* How much of it is read already. */
    char octets[SNMP_MAX_RCV_MSG_SIZE];
} taken;

static netsnmp_session *adopted; /* The session whose transport calls receive(). */

/* @return As recv(2). */
static ssize_t take(const netsnmp_transport *transport, void *octets, size_t size, int flags)
{
    ssize_t length;

    do
        length = recv(transport->sock, octets, size, flags);
    while (length < 0 && errno == EINTR && flags & MSG_DONTWAIT);
    return length;
}

/* What was taken, or as much of it as there is room for. */
static ssize_t read_taken(void *octets, ssize_t size)
{
    ssize_t length = taken.length - taken.read;

    if (length > size)
        length = size;
    memcpy(octets, taken.octets + taken.read, (size_t)length);
    taken.read += length;
    if (taken.read == taken.length)
        taken.transport = NULL;
    return length;
}

/* Fail the request whose response Net-SNMP waits for. @return Whether there is one. */
static bool fail_awaited_request(void)
{
    struct synch_state *awaited = adopted->callback_magic;

    if (!awaited)
        return false;
    awaited->waiting = 0;
    awaited->status = STAT_ERROR;
    return true;
}

/* In place of Net-SNMP's. @return The length of what was read, or -1. */
static int receive(netsnmp_transport *transport, void *octets, int size, void **ends,
                   int *ends_length)
{
    ssize_t length;

    *ends = NULL;
    *ends_length = 0;
    if (taken.transport == transport)
        length = read_taken(octets, size);
    else
        length = take(transport, octets, (size_t)size, MSG_DONTWAIT);
    bool nothing = length < 0 && (errno == EAGAIN || errno == EWOULDBLOCK);
    if (nothing || (length <= 0 && fail_awaited_request())) {
        transport->flags |= NETSNMP_TRANSPORT_FLAG_EMPTY_PKT; /* else it would be closed */
        return 0;
    }
    return (int)length;
}

bool snmp_ahead_has(const netsnmp_transport *transport)
{
    return transport && transport->sock >= 0 && transport->f_recv == receive;
}

void snmp_ahead_forget(void)
{
    taken.transport = NULL;
}

void snmp_ahead_adopt(netsnmp_session *session)
{
    netsnmp_transport *transport = snmp_sess_transport(snmp_sess_pointer(session));
    const struct timeval time = {.tv_usec = WAIT};

    if (!(transport->flags & NETSNMP_TRANSPORT_FLAG_STREAM))
        return;
    if (setsockopt(transport->sock, SOL_SOCKET, SO_RCVTIMEO, &time, sizeof(time)) < 0) {
        log_debug(AREA_SNMP, "what comes is not read ahead: %s", strerror(errno));
        return;
    }
    snmp_ahead_forget(); /* of one that was in the same place */
    adopted = session;
    transport->f_recv = receive;
}

bool snmp_ahead_wait(netsnmp_transport *transport)
{
    if (taken.transport == transport)
        return true;
    taken.transport = NULL;
    taken.read = 0;
    taken.length = take(transport, taken.octets, sizeof(taken.octets), 0);
    if (taken.length < 0)
        return false;
    taken.transport = transport;
    return true;
}
