/*
 * Write, rename and remove other programs' configuration files. Only files on an engine's
 * allow-list (its grants, see grants.h) may be changed.
 */
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "privilege/grants.h"
#include "privilege/operations.h"

#define NEW ".noria-new" /* a file's temporary name until it is complete */

static bool is_granted(const struct granted_file *file, const char *path)
{
    return file->pattern ? !fnmatch(file->pattern, path, FNM_PATHNAME | FNM_PERIOD)
                         : file->matches(path);
}

/*
 * Return the allow-list entry (grant) that covers a path. Return NULL with errno set if the agent
 * may not change that file.
 */
static const struct granted_file *find(const char *path)
{
    for (const struct grants *const *engine = grants_registry; *engine; engine++)
        for (const struct granted_file *file = (*engine)->files; file && file->mode; file++)
            if (is_granted(file, path))
                return file;
    privilege_refuse(EPERM, "change the file %s", path);
    return NULL;
}

/*
 * Open the folder that contains a file.
 * @param[out] name The file's name within the folder.
 * @return The descriptor, or -1 with errno set.
 */
static int open_folder(const char *path, const char **name)
{
    char folder[PATH_MAX];
    *name = strrchr(path, '/') + 1;
    snprintf(folder, sizeof(folder), "%.*s", (int)(*name - path), path);
    return open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
}

/* Close a folder without changing errno. Return 0 if `done` is true, and -1 otherwise. */
static int close_folder(int folder, bool done)
{
    int error = errno;
    if (folder >= 0)
        close(folder);
    errno = error;
    return done ? 0 : -1;
}

int operation_write_file(const char *path, const void *data, size_t size)
{
    const struct granted_file *file = find(path);
    const char *name;
    if (!file)
        return -1;
    if (file->folder)
        mkdir(file->folder, 0755);
    int folder = open_folder(path, &name);
    int fd = folder < 0 ? -1 : file_begin(folder, NEW);
    return close_folder(folder,
                        fd >= 0 && file_end(folder, name, NEW, fd,
                                            !fchmod(fd, file->mode) && file_write(fd, data, size)));
}

int operation_rename_file(const char *from, const char *to)
{
    const char *name;
    if (!find(from) || !find(to))
        return -1;
    int folder = open_folder(to, &name);
    return close_folder(folder, folder >= 0 && !rename(from, to) && !fsync(folder));
}

int operation_remove_file(const char *path)
{
    const char *name;
    if (!find(path))
        return -1;
    int folder = open_folder(path, &name);
    if (folder >= 0 && !unlinkat(folder, name, 0))
        return close_folder(folder, !fsync(folder));
    return close_folder(folder, errno == ENOENT);
}
