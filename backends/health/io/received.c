#include "backends/health/io/received.h"

/* glibc's struct tcp_info lacks the counter. Its header, which libuv includes, excludes this one.
 */
#include <linux/tcp.h>
#include <netinet/in.h>
#include <sys/socket.h>

uint64_t health_bytes_received(int fd)
{
    struct tcp_info info = {0};
    socklen_t size = sizeof(info);
    return getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &size) ? 0 : info.tcpi_bytes_received;
}
