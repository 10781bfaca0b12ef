/*
 * Files that are whole or not there.
 */
#include "base/file.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/cleanup.h"

const char *file_advice(int error)
{
    switch (error) {
    case EACCES:
    case EPERM:
        return " (run noriad as root, or name a folder of yours)";
    case ENOENT:
        return " (make the folders above it, or name another one)";
    case EROFS:
        return " (if the folder is writable outside the agent's sandbox, run 'systemctl restart "
               "noriad'; a folder of your own also needs ReadWritePaths= in that unit)";
    case ENOSPC:
        return " (make room there)";
    default:
        return "";
    }
}

bool file_write(int fd, const char *data, size_t size)
{
    while (size) {
        ssize_t written = write(fd, data, size);
        if (written < 0 && errno == EINTR)
            continue;
        if (written <= 0)
            return false;
        data += written;
        size -= (size_t)written;
    }
    return true;
}

int file_begin(int folder, const char *temporary)
{
    /* What a crash left behind may be anything, also a link. */
    unlinkat(folder, temporary, 0);
    return openat(folder, temporary, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
}

bool file_end(int folder, const char *name, const char *temporary, int fd, bool whole)
{
    bool done = whole && !fsync(fd) && !renameat(folder, temporary, folder, name);
    int reason = errno;
    if (!done)
        unlinkat(folder, temporary, 0);
    close(fd);
    errno = reason;
    return done && !fsync(folder);
}

bool file_replace(int folder, const char *name, const char *temporary, const char *data,
                  size_t size)
{
    int fd = file_begin(folder, temporary);
    return fd >= 0 && file_end(folder, name, temporary, fd, file_write(fd, data, size));
}

bool file_sync_name(const char *path)
{
    char copy[PATH_MAX];
    snprintf(copy, sizeof(copy), "%s", path);
    AUTO_CLOSE const int folder = open(dirname(copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (folder < 0 && errno == EACCES) { /* a folder that may be written, but not read */
        sync();
        return true;
    }
    if (folder < 0)
        return false;
    return !fsync(folder) || errno == EINVAL; /* some file systems have no such sync */
}

bool file_make_folder(const char *path)
{
    struct stat status;
    return !stat(path, &status) || (!mkdir(path, 0700) && file_sync_name(path));
}

bool file_remove(int folder, const char *name)
{
    if (unlinkat(folder, name, 0) && errno != ENOENT)
        return false;
    /* Also where it was gone: an earlier attempt may have ended between the two steps. */
    return !fsync(folder);
}

bool file_read(int fd, size_t limit, char **data, size_t *size)
{
    struct stat st;
    if (fstat(fd, &st))
        return false;
    /* Pipes do not say how long they are. */
    size_t have = 0, room = st.st_size > 0 ? (size_t)st.st_size + 1 : 4096;
    char *text = (unsigned long long)st.st_size <= limit ? malloc(room) : NULL;
    ssize_t got = 1;
    while (text && got && have <= limit) {
        char *more = have == room ? realloc(text, room *= 2) : text;
        got = more ? read(fd, more + have, room - have) : -1;
        text = more ? more : text;
        if (got < 0 && errno != EINTR) {
            free(text);
            return false;
        }
        have += got > 0 ? (size_t)got : 0;
    }
    if ((unsigned long long)st.st_size > limit || have > limit) {
        free(text);
        errno = EFBIG;
        return false;
    }
    if (!text)
        return false;
    text[have] = '\0';
    *data = text;
    *size = have;
    return true;
}

char *file_read_at(int folder, const char *path, size_t limit, size_t *size)
{
    char *data = NULL;
    size_t read;
    AUTO_CLOSE const int fd = openat(folder, path, O_RDONLY | O_CLOEXEC);
    return fd >= 0 && file_read(fd, limit, &data, size ? size : &read) ? data : NULL;
}
