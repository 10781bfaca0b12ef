/*
 * Lines of /proc/PID/mountinfo, a mount each: see proc(5).
 *
 * Any thread.
 */
#ifndef NORIA_MOUNT_LINE_H
#define NORIA_MOUNT_LINE_H

#include <limits.h>
#include <stdbool.h>

/** What a line says. */
struct mount_line {
    unsigned major, minor; /**< Of the device. */
    char point[PATH_MAX];  /**< The folder; its octal escapes are decoded. */
    char
        root[256]; /**< The folder of the file system that is mounted: "/", but for a bind mount. */
    char type[16]; /**< Of the file system. */
    bool read_only; /**< It was mounted so. */
    bool stopped;   /**< It takes no writes any more after an error, as ext4 does. */
};

/** Read one. @return false: it is not understood. */
bool mount_line_read(const char *line, struct mount_line *mount);

/**
 * Write a path as the kernel would write it in such a line: without double or trailing slashes,
 * dots and symbolic links. What does not exist yet is kept as it is written. It reads symbolic
 * links alone, and so does not enter a file system that is mounted at the path.
 */
void mount_point_resolve(const char *path, char resolved[PATH_MAX]);

#endif
