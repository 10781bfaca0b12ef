#include "backends/storage/thin_pool.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "backends/storage/model/group.h"
#include "base/string_match.h"

#define LAYER "-tpool"

/* A line is like "vg-pool-tpool: 0 16384 thin-pool 1 11/1024 96/128 - rw discard_passdown". */
static unsigned read_percent(const char *line)
{
    unsigned long long used[2], size[2];
    char mode[32];
    if (sscanf(line, "%*s %*u %*u thin-pool %*u %llu/%llu %llu/%llu %*s %31s", &used[0], &size[0],
               &used[1], &size[1], mode) != 5 ||
        strcmp(mode, "rw") != 0 || !size[0] || !size[1])
        return 100;
    return (unsigned)MAX(used[0] * 100 / size[0], used[1] * 100 / size[1]);
}

unsigned thin_pool_percent(const char *status, const char *group, const char *pool)
{
    char path[STORAGE_PATH_SIZE];
    for (const char *line = status; line && *line; line = strchr(line, '\n')) {
        line += *line == '\n';
        snprintf(path, sizeof(path), "/dev/mapper/%.*s", (int)strcspn(line, ":\n"), line);
        if (ends_with(path, LAYER) && !storage_is_volume(path, group, pool))
            path[strlen(path) - strlen(LAYER)] = 0;
        if (storage_is_volume(path, group, pool))
            return read_percent(line);
    }
    return 0;
}
