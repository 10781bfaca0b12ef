/*
 * Open netlink sockets for the agent.
 */
#include <errno.h>
#include <linux/netlink.h>
#include <sys/socket.h>
#include <unistd.h>

#include "privilege/operations.h"

/*
 * The receive buffer must hold the replies to many requests at once, and the notifications that
 * arrive while the agent is busy.
 */
#define RECEIVE_BUFFER (1 << 20)

struct opening {
    int protocol;
    uint32_t groups;
    int fd;
};

static int open_socket(void *arg)
{
    struct opening *opening = arg;
    const struct sockaddr_nl address = {.nl_family = AF_NETLINK, .nl_groups = opening->groups};
    const int type = SOCK_RAW | SOCK_CLOEXEC | (opening->groups ? SOCK_NONBLOCK : 0);
    const int room = RECEIVE_BUFFER;
    int fd = socket(AF_NETLINK, type, opening->protocol);
    if (fd < 0)
        return errno;
    /* Without the privilege for SO_RCVBUFFORCE, settle for as much as net.core.rmem_max allows. */
    if (setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &room, sizeof(room)))
        setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &room, sizeof(room));
    if (bind(fd, (const struct sockaddr *)&address, sizeof(address))) {
        int error = errno;
        close(fd);
        return error;
    }
    opening->fd = fd;
    return 0;
}

int operation_open_netlink(const char *namespace, int protocol, uint32_t groups)
{
    struct opening opening = {.protocol = protocol, .groups = groups};
    if (protocol != NETLINK_ROUTE && protocol != NETLINK_GENERIC &&
        (protocol != NETLINK_SOCK_DIAG || namespace))
        return privilege_refuse(EPERM, "open a netlink socket of protocol %d", protocol);
    errno = privilege_visit(namespace, open_socket, &opening);
    return errno ? -1 : opening.fd;
}
