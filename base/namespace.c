#include "base/namespace.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "base/alloc.h"

#define OWN "/proc/self/ns/net"

char *namespace_path(const char *name)
{
    return strchr(name, '/') ? xstrdup(name) : xformat("/run/netns/%s", name);
}

/*
 * Open the file of a namespace. Where 'ip netns add' is at work, the file is there before the
 * namespace is mounted over it.
 */
int namespace_open(const char *path)
{
    struct statfs filesystem;
    int fd = open(path ? path : OWN, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (fd >= 0 && !fstatfs(fd, &filesystem) && filesystem.f_type == NSFS_MAGIC)
        return fd;
    if (fd >= 0)
        close(fd);
    if (fd >= 0 || errno == ENOTDIR || errno == ENXIO)
        errno = ENOENT;
    return -1;
}

int namespace_find(const char *path, struct namespace_id *id)
{
    struct stat status;
    int fd = namespace_open(path);
    if (fd < 0)
        return errno;
    int error = fstat(fd, &status) < 0 ? errno : 0;
    close(fd);
    *id = (struct namespace_id){status.st_dev, status.st_ino};
    return error;
}

bool namespace_same(const struct namespace_id *a, const struct namespace_id *b)
{
    return a->device == b->device && a->inode == b->inode;
}
