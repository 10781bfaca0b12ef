/*
 * noria-mountpoint works on the folders on which volumes are mounted, also while a mount covers
 * them.
 *
 *     noria-mountpoint make FOLDER...      create the folder and its parents, with mode 0755
 *     noria-mountpoint look FOLDER...      print "files FOLDER" or "empty FOLDER"
 *     noria-mountpoint guard FOLDER...     make an empty folder immutable
 *     noria-mountpoint release FOLDER...   clear that flag
 *
 * A folder is empty if it holds nothing but folders. Those get the flag, too. The agent does not do
 * this work itself, because it has a mount namespace of its own, and a path may hang.
 */
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <linux/fs.h>
#include <linux/mount.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/array.h"
#include "base/cleanup.h"
#include "base/mount_line.h"
#include "base/string_match.h"

#define OPEN_FOLDERS 16

enum verb { MAKE, LOOK, GUARD, RELEASE };

/* The results of a walk through a folder. A failure sets errno. */
enum { WALK_FAILED = -1, WALK_EMPTY, WALK_FILES };

static bool enter_node(void)
{
    struct stat own, node;
    AUTO_CLOSE const int fd = open("/proc/1/ns/mnt", O_RDONLY | O_CLOEXEC);
    return fd >= 0 && !fstat(fd, &node) && !stat("/proc/self/ns/mnt", &own) &&
           (own.st_ino == node.st_ino || !setns(fd, CLONE_NEWNS));
}

static bool make(char *path)
{
    for (char *end = path; (end = strchr(end + 1, '/'));) {
        *end = 0;
        const bool exists = !mkdir(path, 0755) || errno == EEXIST;
        *end = '/';
        if (!exists)
            return false;
    }
    if (mkdir(path, 0755) && errno != EEXIST)
        return false;
    /* mount(2) rejects a file only after GFS2 has joined its cluster. stat(2) could hang. */
    AUTO_CLOSE const int folder = open(path, O_PATH | O_DIRECTORY | O_CLOEXEC);
    return folder >= 0;
}

/* It is no failure if the file system has no such flag, or is read-only. */
static int set_flag(const char *folder, bool immutable)
{
    int flags = 0;
    AUTO_CLOSE const int fd = open(folder, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    if (fd < 0)
        return WALK_FAILED;
    if (!ioctl(fd, FS_IOC_GETFLAGS, &flags)) {
        const int wanted = immutable ? flags | FS_IMMUTABLE_FL : flags & ~FS_IMMUTABLE_FL;
        if (wanted == flags || !ioctl(fd, FS_IOC_SETFLAGS, &wanted))
            return WALK_EMPTY;
    }
    return errno == ENOTTY || errno == EOPNOTSUPP || errno == EINVAL || errno == EROFS
               ? WALK_EMPTY
               : WALK_FAILED;
}

static int look(const char *path, const struct stat *status, int type, struct FTW *at)
{
    return type == FTW_D ? WALK_EMPTY : WALK_FILES;
}

static int guard(const char *path, const struct stat *status, int type, struct FTW *at)
{
    return type == FTW_D ? set_flag(path + at->base, true) : WALK_FILES;
}

static int release(const char *path, const struct stat *status, int type, struct FTW *at)
{
    return type == FTW_D ? set_flag(path + at->base, false) : WALK_FILES;
}

/* Walk a folder up to its first file, in a copy of the parent's mount that nothing covers. */
static int walk(enum verb verb, char *path)
{
    const int flags = FTW_PHYS | FTW_CHDIR;
    char *name = strrchr(path, '/');
    *name++ = 0;
    AUTO_CLOSE const int parent = (int)syscall(SYS_open_tree, AT_FDCWD, *path ? path : "/",
                                               OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC);
    int result = parent < 0 || fchdir(parent)
                     ? WALK_FAILED
                     : nftw(name, verb == RELEASE ? release : look, OPEN_FOLDERS, flags);
    if (verb == GUARD && result == WALK_EMPTY)
        result = nftw(name, guard, OPEN_FOLDERS, flags);
    return result == WALK_FAILED && (errno == ENOENT || errno == ENOTDIR) ? WALK_EMPTY : result;
}

static bool carry_out(enum verb verb, const char *folder)
{
    char path[PATH_MAX];
    if (*folder != '/') {
        errno = EINVAL;
        return false;
    }
    mount_point_resolve(folder, path);
    if (verb == MAKE)
        return make(path);
    const int result = walk(verb, path);
    if (verb == LOOK && result != WALK_FAILED)
        printf("%s %s\n", result == WALK_FILES ? "files" : "empty", folder);
    return result != WALK_FAILED;
}

int main(int count, char **arguments)
{
    static const char *const verbs[] = {"make", "look", "guard", "release"};
    const int verb = string_index(arguments[1], verbs, COUNT(verbs));
    int status = 0;
    if (verb < 0)
        errx(2, "usage: noria-mountpoint make|look|guard|release /FOLDER...");
    if (!enter_node())
        err(1, "cannot enter the mount namespace of process 1");
    umask(0);
    for (int i = 2; i < count; i++) {
        if (carry_out(verb, arguments[i]))
            continue;
        warn("cannot %s %s", verb == LOOK ? "read" : verbs[verb], arguments[i]);
        status = 1;
    }
    return status;
}
