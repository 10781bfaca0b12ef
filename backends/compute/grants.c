/*
 * The programs that the compute backend may run as root, and the files that it may write.
 */
#include <fcntl.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "privilege/grants.h"

#define TRIAL ".noria-trial"
#define SLURM_MAX ((size_t)1 << 26)

/*
 * Return whether a path may be written as slurm.conf, whose location is configurable. Its name must
 * match "slurm*.conf", or the file must already be a Slurm configuration.
 */
static bool is_slurm_conf(const char *path)
{
    char file[PATH_MAX];
    size_t length = strlen(path), suffix = strlen(TRIAL);
    if (*path != '/' || length >= sizeof(file) || strstr(path, "/../"))
        return false;
    if (length > suffix && !strcmp(path + length - suffix, TRIAL))
        length -= suffix;
    snprintf(file, sizeof(file), "%.*s", (int)length, path);
    if (!fnmatch("slurm*.conf", strrchr(file, '/') + 1, 0))
        return true;
    AUTO_FREE char *text = file_read_at(AT_FDCWD, file, SLURM_MAX, NULL);
    return text && strcasestr(text, "ClusterName=");
}

static const struct granted_program programs[] = {
    {.name = "scancel"},
    {.name = "scontrol"},
    {.name = "sdiag"},
    {.name = "slurmctld", .daemon = true},
    {.name = "squeue"},
    {.name = "systemctl"},
    /* Slurm 24.11 reloads by running its own file again, which has this name in Debian. */
    {.name = "slurmctld-wlm", .daemon = true},
    {.name = NULL},
};

static const struct granted_file files[] = {
    /*
     * The files are world-readable, because Slurm's programs read them as any user, on all
     * machines.
     */
    {.pattern = "/etc/slurm*/*", .mode = 0644},
    {.matches = is_slurm_conf, .mode = 0644},
    {.mode = 0},
};

const struct grants compute_grants = {.programs = programs, .files = files};
