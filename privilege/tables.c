/*
 * Open the IPVS and conntrack tables of a network namespace in /proc.
 */
#include <errno.h>
#include <fcntl.h>

#include "base/array.h"
#include "privilege/operations.h"

static const char *const paths[] = {
    [PRIVILEGE_IP_VS] = "/proc/thread-self/net/ip_vs",
    [PRIVILEGE_IP_VS_CONN] = "/proc/thread-self/net/ip_vs_conn",
    [PRIVILEGE_CONNTRACK_COUNT] = "/proc/sys/net/netfilter/nf_conntrack_count",
    [PRIVILEGE_CONNTRACK_STATISTICS] = "/proc/thread-self/net/stat/nf_conntrack",
};

struct opening {
    const char *path;
    int fd;
};

/*
 * Open the file on a thread that is in the namespace, since the file shows the namespace of the
 * thread that opens it.
 */
static int open_file(void *arg)
{
    struct opening *opening = arg;
    opening->fd = open(opening->path, O_RDONLY | O_CLOEXEC);
    return opening->fd < 0 ? errno : 0;
}

int operation_open_table(const char *namespace, enum privilege_table table)
{
    if (table >= COUNT(paths))
        return privilege_refuse(EPERM, "open table %d of the kernel", (int)table);
    struct opening opening = {.path = paths[table]};
    errno = privilege_visit(namespace, open_file, &opening);
    return errno ? -1 : opening.fd;
}
