/*
 * Open the files and FIFOs that the configuration names.
 */
#include <errno.h>
#include <fcntl.h>
#include <pwd.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "privilege/operations.h"

int operation_find_file(const char *path)
{
    if (*path != '/')
        return privilege_refuse(EINVAL, "look for the file %s", path);
    return open(path, O_PATH | O_CLOEXEC);
}

/*
 * Open only regular files, and check the type through O_PATH first. Merely opening a device can
 * have side effects, and opening a FIFO would unblock its writer.
 */
int operation_open_file(const char *path)
{
    struct stat status;
    char same[40];
    AUTO_CLOSE const int place = operation_find_file(path);
    if (place < 0)
        return -1;
    snprintf(same, sizeof(same), "/proc/self/fd/%d", place);
    if (!fstat(place, &status) && S_ISREG(status.st_mode))
        return open(same, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    errno = EINVAL;
    return -1;
}

/*
 * Check that a descriptor is a FIFO, and make `user` its owner unless `user` is NULL. Return 0 or
 * an errno value.
 */
static int check_and_chown_fifo(int fd, const struct passwd *user)
{
    struct stat status;
    if (fstat(fd, &status))
        return errno;
    if (!S_ISFIFO(status.st_mode))
        return EEXIST;
    return user && fchown(fd, user->pw_uid, user->pw_gid) ? errno : 0;
}

int operation_open_fifo(const char *path, const char *user)
{
    char text[4096];
    struct passwd entry, *known = NULL;
    struct stat status;
    if (*path != '/')
        return privilege_refuse(EINVAL, "open the FIFO %s", path);
    if (user && (getpwnam_r(user, &entry, text, sizeof(text), &known) || !known)) {
        errno = ESRCH;
        return -1;
    }
    /* Check the type before opening, because merely opening a device can have side effects. */
    if (!lstat(path, &status) && !S_ISFIFO(status.st_mode)) {
        errno = EEXIST;
        return -1;
    }
    if (mkfifo(path, 0600) && errno != EEXIST)
        return -1;
    int fd = open(path, O_RDWR | O_NONBLOCK | O_CLOEXEC | O_NOCTTY | O_NOFOLLOW);
    int error = fd < 0 ? errno : check_and_chown_fifo(fd, known);
    if (fd >= 0 && error)
        close(fd);
    errno = error;
    return error ? -1 : fd;
}
