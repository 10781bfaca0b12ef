#include "agent/metrics/noria-history/rename.h"

#include <dirent.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "base/cleanup.h"

#define ENDING ".rrd"

void rename_resources(struct store *store, const char *folder, const char *kind, const char *from,
                      const char *to)
{
    char path[PATH_MAX], old[NAME_MAX + 1], new[2 * NAME_MAX];
    const size_t length = strlen(from);
    snprintf(path, sizeof(path), "%s/%s", folder, kind);
    AUTO_CLOSEDIR DIR *files = opendir(path);
    for (const struct dirent *file; files && (file = readdir(files));) {
        const char *ending = strrchr(file->d_name, '.');
        if (strncmp(file->d_name, from, length) != 0 || !ending || strcmp(ending, ENDING) != 0 ||
            (file->d_name + length != ending && file->d_name[length] != '+'))
            continue;
        snprintf(old, sizeof(old), "%.*s", (int)(ending - file->d_name), file->d_name);
        snprintf(new, sizeof(new), "%s%s", to, old + length);
        store_rename(store, kind, old, new);
    }
}
