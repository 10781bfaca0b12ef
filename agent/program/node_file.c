#include "agent/program/node_file.h"

#include <errno.h>
#include <sys/inotify.h>
#include <unistd.h>

#include "privilege/privilege.h"

/* @return The result, with its errno. */
static int close_after(int fd, int result)
{
    const int error = errno;
    close(fd);
    errno = error;
    return result;
}

FILE *node_file_open(const char *path)
{
    const int fd = privilege_open_file(path);
    FILE *file = fd < 0 ? NULL : fdopen(fd, "r");
    if (fd >= 0 && !file)
        close_after(fd, 0);
    return file;
}

bool node_file_stat(const char *path, struct stat *status)
{
    const int fd = privilege_find_file(path);
    return fd >= 0 && !close_after(fd, fstat(fd, status));
}

bool node_file_system_stat(const char *path, struct statfs64 *status)
{
    const int fd = privilege_find_file(path);
    return fd >= 0 && !close_after(fd, fstatfs64(fd, status));
}

int node_file_watch(int inotify, const char *path, unsigned events)
{
    char same[40];
    const int fd = privilege_find_file(path);
    if (fd < 0)
        return -1;
    snprintf(same, sizeof(same), "/proc/self/fd/%d", fd);
    return close_after(fd, inotify_add_watch(inotify, same, events));
}
