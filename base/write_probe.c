#include "base/write_probe.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <linux/magic.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "base/cleanup.h"

/* An offset beyond the first block of any file system. */
#define NEW_BLOCK 65536

static bool keeps_access_times(int fd)
{
    struct statfs system;
    long flags = 0;
    if (fstatfs(fd, &system) || system.f_flags & (ST_NOATIME | ST_RDONLY))
        return false;
    const unsigned type = (unsigned)system.f_type;
    return (type == EXT4_SUPER_MAGIC || type == XFS_SUPER_MAGIC || type == BTRFS_SUPER_MAGIC) &&
           !ioctl(fd, FS_IOC_GETFLAGS, &flags) && !(flags & FS_NOATIME_FL);
}

/*
 * Return whether the file system is frozen. Linux has no call to ask that, so the access time is
 * used. On a frozen file system, Linux skips the update of an access time, whereas all other writes
 * block (touch_atime() in fs/inode.c). Each probe resets the file's access time to 0, and a read
 * normally updates such a time, even with relatime. So if the time is still 0 after a read, the
 * file system is frozen.
 */
static bool is_frozen(int fd)
{
    struct stat status;
    char octet;
    return pread(fd, &octet, 1, 0) == 1 && !fstat(fd, &status) && !status.st_atim.tv_sec &&
           !status.st_atim.tv_nsec && keeps_access_times(fd);
}

static int change(int fd, bool room)
{
    static const struct timespec never_read[] = {{0}, {.tv_nsec = UTIME_OMIT}};
    const int error = room && (pwrite(fd, "", 1, NEW_BLOCK) != 1 || ftruncate(fd, 1)) ? errno : 0;
    futimens(fd, never_read); /* Reset the access time to 0. Only the file's owner can. */
    return error;
}

int write_probe(const char *path, bool room)
{
    /* Try without O_CREAT first, which would block on a frozen file system. */
    AUTO_CLOSE int fd = open(path, O_RDWR | O_NOFOLLOW | O_CLOEXEC);
    if (fd < 0 && errno == ENOENT)
        fd = open(path, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
    if (fd < 0) /* Running out of descriptors says nothing about the file system. */
        return errno == EMFILE || errno == ENFILE ? 0 : errno;
    return is_frozen(fd) ? WRITE_PROBE_FROZEN : change(fd, room);
}
