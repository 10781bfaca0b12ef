/*
 * The file "checksums" has one line for each RRD file, with its CRC-32, the time of its last
 * update, and its name.
 */
#include "agent/metrics/noria-history/checksums.h"

#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <rrd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <zlib.h>

#include "base/checked_text.h"
#include "base/file.h"
#include "base/milliseconds.h"
#include "base/string_match.h"
#include "base/text.h"

#define NAME "checksums"
#define FILE_MAX ((size_t)1 << 28)
#define STORE_MS 1000

static bool sum_file(const char *path, unsigned long *sum)
{
    size_t size;
    AUTO_FREE char *data = file_read_at(AT_FDCWD, path, FILE_MAX, &size);
    if (!data)
        return false;
    *sum = crc32_z(0, (const unsigned char *)data, size);
    return true;
}

static long long last_update(const char *path)
{
    rrd_clear_error();
    return rrd_last_r(path);
}

static void list_files(const char *folder, struct text *list)
{
    char pattern[PATH_MAX];
    unsigned long sum;
    glob_t files = {0};
    snprintf(pattern, sizeof(pattern), "%s/*/*.rrd", folder);
    glob(pattern, GLOB_NOSORT, NULL, &files);
    const int64_t deadline = milliseconds_now() + STORE_MS;
    for (size_t i = 0; i < files.gl_pathc && milliseconds_now() < deadline; i++) {
        const char *path = files.gl_pathv[i];
        /*
         * Read the time of the last update before computing the checksum. If rrdcached writes in
         * between, the file then counts as updated, not as damaged.
         */
        const long long last = last_update(path);
        if (!starts_with(path, folder) || !sum_file(path, &sum))
            continue;
        text_printf(list, "%08lx %lld %s\n", sum, last, path + strlen(folder));
    }
    globfree(&files);
}

void checksums_store(const char *folder)
{
    char line[CHECKED_LINE_SIZE];
    CLEANUP(text_free) struct text list = {.may_fail = true};
    AUTO_CLOSE const int fd = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd < 0)
        return;
    list_files(folder, &list);
    checked_text_line(list.data, list.length, line);
    text_add_string(&list, line);
    if (!list.failed)
        file_replace(fd, NAME, NAME ".new", list.data, list.length);
}

/*
 * Verify the RRD file that one line of the checksum list describes. If the file has been updated
 * since, a different checksum is no sign of damage: rrdcached or an earlier release of this program
 * has written to it.
 */
static void verify_line(const char *folder, char *line, void (*damaged)(const char *path))
{
    char path[PATH_MAX];
    unsigned long found;
    const unsigned long sum = strtoul(line, &line, 16);
    const long long last = strtoll(line, &line, 10);
    if (*line != ' ')
        return;
    snprintf(path, sizeof(path), "%s%s", folder, line + 1);
    if (sum_file(path, &found) && found != sum && last_update(path) <= last)
        damaged(path);
}

void checksums_verify(const char *folder, void (*damaged)(const char *path))
{
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/" NAME, folder);
    AUTO_FREE char *list = file_read_at(AT_FDCWD, path, FILE_MAX, NULL);
    if (!list)
        return;
    if (!checked_text_has_line(list) || checked_text_is_damaged(list))
        damaged(path);
    else
        for (char *rest = list; rest;)
            verify_line(folder, strsep(&rest, "\n"), damaged);
    unlink(path);
}
