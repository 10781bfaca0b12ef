#include "base/path_probe.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/offload.h"

/*
 * stat(2) alone is not enough, because NFS and FUSE may answer it from a cache. open(2) makes them
 * contact their server.
 */
void path_probe(const char *path, void *unused)
{
    struct stat status;
    char octet;
    if (stat(path, &status) || !S_ISREG(status.st_mode))
        return;
    const int fd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    if (fd < 0)
        return;
    while (read(fd, &octet, 1) < 0 && errno == EINTR)
        continue;
    close(fd);
}

bool path_answers(const char *path)
{
    const struct offload_call call = {.subject = path, .function = path_probe};
    return offload_wait(&call, OFFLOAD_MS, NULL) || errno != ETIMEDOUT;
}
