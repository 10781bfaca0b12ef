#include "agent/http/listen.h"

#include <errno.h>
#include <unistd.h>

#include "base/ip_address.h"
#include "privilege/privilege.h"

int http_listen(const char *text, uint16_t port)
{
    union socket_address address;
    int on = 1;
    if (!socket_address_parse(text, port, &address))
        socket_address_parse("::", port, &address);
    int fd = socket(address.any.sa_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_TCP);
    if (fd < 0)
        return -1;
    setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
    setsockopt(fd, IPPROTO_IP, IP_FREEBIND, &on, sizeof(on));
    if (address.any.sa_family == AF_INET6)
        setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &on, sizeof(on));
    if (!privilege_bind(fd, &address.any, socket_address_size(&address)) && !listen(fd, SOMAXCONN))
        return fd;
    int reason = errno;
    close(fd);
    errno = reason;
    return -1;
}
