#include "agent/program/generated_file.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "privilege/privilege.h"

#define SAVED_MAX ((size_t)1 << 20)

static bool add_suffix(char other[PATH_MAX], const char *path, const char *suffix)
{
    errno = ENAMETOOLONG;
    return snprintf(other, PATH_MAX, "%s%s", path, suffix) < PATH_MAX;
}

bool generated_file_put(enum generated_place place, const char *path, const void *data, size_t size)
{
    char next[PATH_MAX];
    if (place == GENERATED_SYSTEM)
        return !(data ? privilege_write_file(path, data, size) : privilege_remove_file(path));
    if (!data)
        return !unlink(path) || errno == ENOENT;
    if (!add_suffix(next, path, ".new"))
        return false;
    const int fd = open(next, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (fd < 0)
        return false;
    const bool whole = file_write(fd, data, size);
    if (!close(fd) && whole && !rename(next, path))
        return true;
    const int error = errno;
    unlink(next);
    errno = error;
    return false;
}

bool generated_text_put(enum generated_place place, const char *path, const char *text)
{
    return generated_file_put(place, path, text, text ? strlen(text) : 0);
}

bool generated_file_set_aside(const char *path)
{
    char kept[PATH_MAX];
    return add_suffix(kept, path, ".kept") && !privilege_rename_file(path, kept);
}

struct saved_file generated_file_save(const char *path)
{
    struct saved_file saved = {0};
    saved.data = file_read_at(AT_FDCWD, path, SAVED_MAX, &saved.size);
    return saved;
}

bool generated_file_restore(const char *path, const struct saved_file *saved)
{
    return generated_file_put(GENERATED_SYSTEM, path, saved->data, saved->size);
}
