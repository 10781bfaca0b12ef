#include "agent/snmp/noria-snmp/transport.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include "agent/snmp/noria-snmp/unsent.h"
#include "base/alloc.h"
#include "base/ip_address.h"

/* The timeout of a blocking read, in microseconds. */
#define WAIT 5000

/*
 * The number of bytes to read from a TCP connection at once. The number is small because all
 * requests in one read are answered in one go: meanwhile no other manager is served, and nothing
 * checks whether this manager is reading its replies.
 */
#define PIECE 512

/*
 * The maximum UDP payload over IPv4. The limit for IPv6 is 20 bytes lower, because its header is
 * longer.
 */
#define UDP_MAX 65507

/* The private data of a transport. */
struct own {
    bool waits;
    bool resends;
    bool lacks_source;
    /* The socket's fixed peer. Its address family is 0 if the socket has no fixed peer. */
    struct transport_ends to;
    struct unsent unsent; /* The buffered replies of a TCP connection. */
    /* A pushed-back datagram for Net-SNMP's next read, or NULL. */
    const struct transport_datagram *returned;
};

union control {
    struct cmsghdr head;
    char room[CMSG_SPACE(sizeof(struct in6_pktinfo))];
};

static bool is_stream(const netsnmp_transport *transport)
{
    return transport->flags & NETSNMP_TRANSPORT_FLAG_STREAM;
}

/* Get a datagram's destination address from its control messages. */
static void read_destination(struct msghdr *message, struct transport_ends *ends)
{
    for (struct cmsghdr *at = CMSG_FIRSTHDR(message); at; at = CMSG_NXTHDR(message, at)) {
        if (at->cmsg_level == IPPROTO_IP && at->cmsg_type == IP_PKTINFO)
            memcpy(&ends->own.v4, CMSG_DATA(at), sizeof(ends->own.v4));
        else if (at->cmsg_level == IPPROTO_IPV6 && at->cmsg_type == IPV6_PKTINFO)
            memcpy(&ends->own.v6, CMSG_DATA(at), sizeof(ends->own.v6));
    }
}

static int read_socket(netsnmp_transport *transport, void *octets, int size,
                       struct transport_ends *ends)
{
    const struct own *own = transport->data;
    union control control;
    struct iovec part = {octets, (size_t)size};
    struct msghdr message = {.msg_iov = &part, .msg_iovlen = 1};
    ssize_t length;
    if (is_stream(transport)) {
        *ends = own->to;
        part.iov_len = size < PIECE ? (size_t)size : PIECE;
    } else {
        message.msg_name = &ends->peer;
        message.msg_namelen = sizeof(ends->peer);
        message.msg_control = &control;
        message.msg_controllen = sizeof(control);
    }
    do
        length = recvmsg(transport->sock, &message, own->waits ? 0 : MSG_DONTWAIT);
    while (length < 0 && errno == EINTR && !own->waits);
    if (length >= 0 && !is_stream(transport))
        read_destination(&message, ends);
    if (length < 0 && is_stream(transport) && errno == EAGAIN) {
        /* Without this flag, Net-SNMP would close the connection. */
        transport->flags |= NETSNMP_TRANSPORT_FLAG_EMPTY_PKT;
        length = 0;
    }
    return (int)length;
}

static int receive(netsnmp_transport *transport, void *octets, int size, void **opaque,
                   int *opaque_length)
{
    struct own *own = transport->data;
    const struct transport_datagram *returned = own->returned;
    struct transport_ends *ends = xcalloc(1, sizeof(*ends));
    own->returned = NULL;
    *opaque = ends;
    *opaque_length = sizeof(*ends);
    if (!returned)
        return read_socket(transport, octets, size, ends);
    const size_t length = returned->length < (size_t)size ? returned->length : (size_t)size;
    *ends = returned->ends;
    memcpy(octets, returned->octets, length);
    return (int)length;
}

bool transport_receive(netsnmp_transport *transport, struct transport_datagram *datagram)
{
    memset(&datagram->ends, 0, sizeof(datagram->ends));
    const int length =
        read_socket(transport, datagram->octets, sizeof(datagram->octets), &datagram->ends);
    datagram->length = length < 0 ? 0 : (size_t)length;
    return length >= 0;
}

void transport_put_back(netsnmp_transport *transport, const struct transport_datagram *datagram)
{
    ((struct own *)transport->data)->returned = datagram;
}

/*
 * End a connection. It needs shutdown() rather than just close(), because the agent holds a
 * duplicate of the socket.
 */
static void cut(const netsnmp_transport *transport, struct unsent *unsent)
{
    unsent_clear(unsent);
    shutdown(transport->sock, SHUT_RDWR);
}

static int send_stream(const netsnmp_transport *transport, const char *octets, size_t length)
{
    struct own *own = transport->data;
    if (unsent_add(&own->unsent, transport->sock, octets, length))
        return (int)length;
    cut(transport, &own->unsent);
    return -1;
}

/* Make a datagram leave from `ends->own`. If that address is all zero, the kernel chooses. */
static void set_source(struct msghdr *message, union control *control,
                       const struct transport_ends *ends)
{
    bool v6 = ends->peer.any.sa_family == AF_INET6;
    struct in_pktinfo v4 = {.ipi_spec_dst = ends->own.v4.ipi_addr};
    size_t size = v6 ? sizeof(ends->own.v6) : sizeof(v4);
    message->msg_control = control;
    message->msg_controllen = CMSG_SPACE(size);
    control->head.cmsg_level = v6 ? IPPROTO_IPV6 : IPPROTO_IP;
    control->head.cmsg_type = v6 ? IPV6_PKTINFO : IP_PKTINFO;
    control->head.cmsg_len = CMSG_LEN(size);
    memcpy(CMSG_DATA(&control->head), v6 ? (const void *)&ends->own.v6 : &v4, size);
}

static int answer(netsnmp_transport *transport, const void *octets, int length, void **opaque,
                  int *opaque_length)
{
    struct own *own = transport->data;
    const struct transport_ends *ends = &own->to;
    union control control = {0};
    if (opaque && *opaque && opaque_length && *opaque_length == sizeof(*ends))
        ends = *opaque;
    if (is_stream(transport))
        return send_stream(transport, octets, (size_t)length);
    struct iovec part = {(void *)octets, (size_t)length};
    struct msghdr message = {.msg_name = (void *)&ends->peer,
                             .msg_namelen = socket_address_size(&ends->peer),
                             .msg_iov = &part,
                             .msg_iovlen = 1};
    set_source(&message, &control, ends);
    ssize_t sent = sendmsg(transport->sock, &message, MSG_DONTWAIT | MSG_NOSIGNAL);
    /* The kernel refuses a broadcast address as the source, and one that the node lacks. */
    const bool refused = sent < 0 && (errno == EINVAL || errno == ENETUNREACH);
    if (refused) {
        message.msg_control = NULL;
        message.msg_controllen = 0;
        sent = sendmsg(transport->sock, &message, MSG_DONTWAIT | MSG_NOSIGNAL);
    }
    if (sent >= 0)
        own->lacks_source = refused;
    return sent < 0 && own->resends && errno != EMSGSIZE ? length : (int)sent;
}

static int close_socket(netsnmp_transport *transport)
{
    struct own *own = transport->data;
    if (transport->sock < 0)
        return -1;
    if (is_stream(transport))
        cut(transport, &own->unsent);
    int closed = close(transport->sock);
    transport->sock = -1;
    return closed;
}

/* Return the name by which Net-SNMP's log messages refer to the peer. */
static char *describe(netsnmp_transport *transport, const void *opaque, int length)
{
    return xstrdup(is_stream(transport) ? "a manager by TCP" : "a manager by UDP");
}

/*
 * Get a socket's type and family, and its peer if it is a connection. Return false if it is neither
 * UDP nor TCP.
 */
static bool look_at(int socket, int *type, int *family, union socket_address *peer)
{
    socklen_t length = sizeof(*type), peer_length = sizeof(*peer);
    if (getsockopt(socket, SOL_SOCKET, SO_TYPE, type, &length) < 0 ||
        getsockopt(socket, SOL_SOCKET, SO_DOMAIN, family, &length) < 0)
        return false;
    if (*type == SOCK_STREAM && getpeername(socket, &peer->any, &peer_length) < 0)
        return false;
    return *type == SOCK_STREAM || *type == SOCK_DGRAM;
}

netsnmp_transport *transport_new(int socket, const union socket_address *to)
{
    const struct timeval wait = {.tv_usec = WAIT};
    int type = 0, family = 0;
    struct own *own = xcalloc(1, sizeof(*own));

    if (to)
        own->to.peer = *to;
    if (!look_at(socket, &type, &family, &own->to.peer)) {
        free(own);
        close(socket);
        return NULL;
    }
    netsnmp_transport *transport = xcalloc(1, sizeof(*transport));
    if (type == SOCK_DGRAM)
        setsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, &wait, sizeof(wait));
    transport->sock = socket;
    transport->data = own;
    transport->data_length = sizeof(*own);
    transport->domain = type == SOCK_STREAM ? netsnmp_snmpTCPDomain : netsnmpUDPDomain;
    transport->domain_length = type == SOCK_STREAM ? 8 : (int)netsnmpUDPDomain_len;
    transport->flags = type == SOCK_STREAM ? NETSNMP_TRANSPORT_FLAG_STREAM : 0;
    transport->msgMaxSize =
        type == SOCK_STREAM ? INT32_MAX : UDP_MAX - (family == AF_INET6 ? 20 : 0);
    transport->f_recv = receive;
    transport->f_send = answer;
    transport->f_close = close_socket;
    transport->f_fmtaddr = describe;
    return transport;
}

void transport_wait(netsnmp_transport *transport, bool waits)
{
    struct own *own = transport->data;
    own->waits = waits && !is_stream(transport);
}

void transport_set_resends(netsnmp_transport *transport)
{
    ((struct own *)transport->data)->resends = true;
}

void transport_set_source(netsnmp_transport *transport, struct ip_address source)
{
    struct transport_ends *ends = &((struct own *)transport->data)->to;
    if (ends->peer.any.sa_family == AF_INET6)
        memcpy(&ends->own.v6.ipi6_addr, source.octets, sizeof(struct in6_addr));
    else
        memcpy(&ends->own.v4.ipi_addr, source.octets, sizeof(struct in_addr));
}

bool transport_lacks_source(const netsnmp_transport *transport)
{
    return ((const struct own *)transport->data)->lacks_source;
}

int transport_unsent(const netsnmp_transport *transport)
{
    return unsent_wait(&((const struct own *)transport->data)->unsent);
}

bool transport_resume(netsnmp_transport *transport)
{
    struct own *own = transport->data;
    if (!unsent_resume(&own->unsent, transport->sock))
        cut(transport, &own->unsent);
    return transport_unsent(transport) < 0;
}
