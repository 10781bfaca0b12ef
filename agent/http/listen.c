#include "agent/http/listen.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdbool.h>
#include <unistd.h>

#include "privilege/privilege.h"

int http_listen(const char *text, uint16_t port)
{
    struct sockaddr_in6 v6 = {.sin6_family = AF_INET6, .sin6_port = htons(port)};
    struct sockaddr_in v4 = {.sin_family = AF_INET, .sin_port = htons(port)};
    bool narrow = inet_pton(AF_INET, text, &v4.sin_addr) == 1;
    const struct sockaddr *address =
        narrow ? (const struct sockaddr *)&v4 : (const struct sockaddr *)&v6;
    int on = 1;
    if (!narrow)
        inet_pton(AF_INET6, text, &v6.sin6_addr);
    int fd = socket(address->sa_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_TCP);
    if (fd < 0)
        return -1;
    setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
    setsockopt(fd, IPPROTO_IP, IP_FREEBIND, &on, sizeof(on));
    if (!narrow)
        setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &on, sizeof(on));
    if (!privilege_bind(fd, address, narrow ? sizeof(v4) : sizeof(v6)) && !listen(fd, SOMAXCONN))
        return fd;
    int reason = errno;
    close(fd);
    errno = reason;
    return -1;
}
