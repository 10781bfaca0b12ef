#include "base/mount_line.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

/* The maximum number of symbolic links that the kernel follows in one path. */
#define LINKS_MAX 40

/* Decode the \ooo escapes that the kernel writes for blanks and backslashes. */
static void decode(char *text)
{
    char *to = text;
    for (const char *at = text; *at; to++) {
        if (*at == '\\' && strspn(at + 1, "01234567") >= 3) {
            *to = (char)((at[1] - '0') << 6 | (at[2] - '0') << 3 | (at[3] - '0'));
            at += 4;
        } else {
            *to = *at++;
        }
    }
    *to = 0;
}

/*
 * The fields of a line are: identifier, parent, major:minor, root, mount point, mount options,
 * optional fields, a hyphen, type, source, file system options.
 *
 * A read-only mount has "ro" in both sets of options. After an error, only the file system options
 * have "ro", or since Linux 6.15 "emergency_ro".
 */
bool mount_line_read(const char *line, struct mount_line *mount)
{
    const char *type = strstr(line, " - ");
    char own[4] = "", whole[1024] = "", root[PATH_MAX];
    *mount->type = 0;
    if (sscanf(line, "%*u %*u %u:%u %4095s %4095s %3s", &mount->major, &mount->minor, root,
               mount->point, own) < 4)
        return false;
    decode(root);
    snprintf(mount->root, sizeof(mount->root), "%.255s", root);
    decode(mount->point);
    if (type)
        sscanf(type, " - %15s %*s %1023s", mount->type, whole);
    mount->read_only = !strncmp(own, "ro", 2);
    mount->stopped =
        !strncmp(own, "rw", 2) && (!strncmp(whole, "ro", 2) || strstr(whole, ",emergency_ro"));
    return true;
}

void mount_point_resolve(const char *path, char resolved[PATH_MAX])
{
    char rest[PATH_MAX], target[PATH_MAX];
    size_t length = 0;
    unsigned links = 0;
    snprintf(rest, sizeof(rest), "%s", path);
    const bool absolute = *rest == '/';
    *resolved = 0;
    for (const char *at = rest; *(at += strspn(at, "/"));) {
        const char *name = at;
        const size_t size = strcspn(name, "/");
        at += size;
        if (size <= 2 && strspn(name, ".") >= size) {
            while (size == 2 && length && resolved[--length] != '/')
                continue;
            resolved[length] = 0;
            continue;
        }
        if (length + size + 2 > PATH_MAX)
            break;
        snprintf(resolved + length, PATH_MAX - length, "/%.*s", (int)size, name);
        const ssize_t read = links < LINKS_MAX ? readlink(resolved, target, sizeof(target)) : -1;
        if (read <= 0 || (size_t)read + strlen(at) >= sizeof(target)) {
            length += size + 1;
            continue;
        }
        links++;
        memcpy(target + read, at, strlen(at) + 1);
        at = memcpy(rest, target, strlen(target) + 1);
        length = *target == '/' ? 0 : length;
        resolved[length] = 0;
    }
    if (!length && absolute)
        snprintf(resolved, PATH_MAX, "/");
}
