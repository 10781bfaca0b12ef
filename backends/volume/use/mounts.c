#include "backends/volume/use/mounts.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>

#include "base/file.h"

#define MOUNTS_MAX ((size_t)1 << 24)

char *volume_mounts_of(pid_t pid)
{
    char path[64];
    snprintf(path, sizeof(path), "/proc/%d/mountinfo", (int)pid);
    return file_read_at(AT_FDCWD, path, MOUNTS_MAX, NULL);
}

char *volume_mounts(void)
{
    return volume_mounts_of(1);
}

bool volume_mount_next(const char **at, struct mount_line *mount)
{
    while (*at && **at) {
        const char *line = *at;
        *at += strcspn(line, "\n");
        *at += **at == '\n';
        if (mount_line_read(line, mount))
            return true;
    }
    return false;
}

bool volume_mount_find(const char *mounts, unsigned minor, const char *where,
                       struct mount_line *mount)
{
    char point[PATH_MAX];
    struct mount_line line;
    bool found = false;
    if (where)
        mount_point_resolve(where, point);
    while (volume_mount_next(&mounts, &line)) {
        if (line.major != VOLUME_MAJOR || line.minor != minor ||
            (where && strcmp(line.point, point) != 0))
            continue;
        *mount = line;
        found = true;
    }
    return found;
}

bool volume_mount_is_closed(const struct mount_line *mount, const char *options)
{
    char all[512];
    snprintf(all, sizeof(all), ",%s,", options ? options : "");
    return mount->stopped || (mount->read_only && !strstr(all, ",ro,"));
}

bool volume_mount_find_other(const char *mounts, const char *where, struct mount_line *mount)
{
    char point[PATH_MAX];
    mount_point_resolve(where, point);
    while (volume_mount_next(&mounts, mount))
        if (mount->major != VOLUME_MAJOR && !strcmp(mount->point, point))
            return true;
    return false;
}

bool volume_is_mounted(const char *mounts, unsigned minor, const char *where)
{
    struct mount_line mount;
    return volume_mount_find(mounts, minor, where, &mount);
}
