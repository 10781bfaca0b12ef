/*
 * Configuration files of other systems.
 */
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "privilege/operations.h"

#define NEW ".noria-new" /* a file until it is whole */
#define TRIAL ".noria-trial"
#define SLURM_MAX ((size_t)1 << 26)

/* Files that the agent may write. */
struct known_file {
    const char *pattern; /* as of fnmatch(3), without hidden files */
    mode_t mode;
};

static const struct known_file known_files[] = {
    {"/etc/corosync/authkey", 0600},
    {"/etc/corosync/authkey.tried", 0600},
    {"/etc/corosync/corosync.conf", 0600},
    {"/etc/corosync/corosync.conf.kept", 0600},
    {"/etc/corosync/corosync.conf.tried", 0600},
    {"/etc/dlm/dlm.conf", 0600}, /* it has the password of the fence agent */
    {"/etc/ha.d/authkeys", 0600},
    {"/etc/ha.d/authkeys.kept", 0600},
    {"/etc/ha.d/ha.cf", 0600},
    {"/etc/ha.d/ha.cf.kept", 0600},
    {"/etc/ha.d/haresources", 0600},
    {"/etc/ha.d/haresources.kept", 0600},
    {"/etc/ha.d/resource.d/*", 0700},
    {"/etc/slurm*/*", 0644},
};

/* Slurm's programs on all machines read it, as any user. */
static const struct known_file slurm_conf = {"slurm.conf", 0644};

/* The configuration says where slurm.conf is: it has that name, or is one already. */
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
    char *text = file_read_at(AT_FDCWD, file, SLURM_MAX, NULL);
    bool is = text && strcasestr(text, "ClusterName=");
    free(text);
    return is;
}

/* @return NULL with errno: the file is none of those that the agent may change. */
static const struct known_file *find(const char *path)
{
    for (size_t i = 0; i < sizeof(known_files) / sizeof(*known_files); i++)
        if (!fnmatch(known_files[i].pattern, path, FNM_PATHNAME | FNM_PERIOD))
            return &known_files[i];
    if (is_slurm_conf(path))
        return &slurm_conf;
    privilege_refuse(EPERM, "change the file %s", path);
    return NULL;
}

/* Open the folder of a file. @param[out] name Of the file in it. @return -1 with errno. */
static int open_folder(const char *path, const char **name)
{
    char folder[PATH_MAX];
    *name = strrchr(path, '/') + 1;
    snprintf(folder, sizeof(folder), "%.*s", (int)(*name - path), path);
    return open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
}

/* @return The result, after the folder was closed. */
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
    const struct known_file *file = find(path);
    const char *name;
    if (!file)
        return -1;
    if (!strcmp(path, "/etc/dlm/dlm.conf")) /* its package makes no folder */
        mkdir("/etc/dlm", 0755);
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
