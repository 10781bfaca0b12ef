/*
 * Finds out whether drbd-utils are installed, and which version.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/program/program.h"
#include "backends/volume/volume.h"
#include "base/string_match.h"

#define VERSION "DRBDADM_VERSION="

static void on_line(void *arg, const char *line)
{
    struct volume *volume = arg;
    if (!starts_with(line, VERSION))
        return;
    uv_mutex_lock(&volume->lock);
    snprintf(volume->utilities, sizeof(volume->utilities), "%s", line + strlen(VERSION));
    uv_mutex_unlock(&volume->lock);
}

static void on_done(void *arg, const struct program_result *result)
{
    struct volume *volume = arg;
    volume->asking = NULL;
}

void volume_utilities_look(struct volume *volume)
{
    char *arguments[] = {"drbdadm", "--version", NULL};
    const struct program_options options = {.arguments = arguments,
                                            .output_max = 256,
                                            .limit_ms = 10000,
                                            .line = on_line,
                                            .done = on_done,
                                            .arg = volume};
    if (!volume->asking)
        volume->asking = program_start(volume->backend->loop, &options);
}

/*
 * Return whether a tool is missing from all the colon-separated folders. If the agent is not
 * allowed to search a folder, assume that the tool is there, because the tools are run as root.
 */
static bool is_missing(const char *tool, const char *folders)
{
    char path[PATH_MAX];
    do {
        const size_t length = strcspn(folders, ":");
        snprintf(path, sizeof(path), "%.*s/%s", (int)length, folders, tool);
        if (!access(path, F_OK) || errno != ENOENT)
            return false;
        folders += length;
    } while (*folders++);
    return true;
}

const char *volume_missing_utility(void)
{
    static const char *const tools[] = {"drbdadm", "drbdsetup", "drbdmeta"};
    const char *folders = getenv("PATH");
    for (size_t i = 0; folders && i < COUNT(tools); i++)
        if (is_missing(tools[i], folders))
            return tools[i];
    return NULL;
}
