/*
 * Find out which namespaces and volumes other processes use. The kernel shows this only to a
 * process with ptrace(2) access to them.
 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/array.h"
#include "base/pidfd.h"
#include "privilege/operations.h"

int operation_shares_namespace(pid_t pid, enum privilege_namespace kind)
{
    const char *name = kind == PRIVILEGE_NETWORK ? "net" : "mnt";
    char own[64], other[64];
    struct stat mine, theirs;
    snprintf(own, sizeof(own), "/proc/self/ns/%s", name);
    snprintf(other, sizeof(other), "/proc/%d/ns/%s", (int)pid, name);
    if (stat(own, &mine) || stat(other, &theirs))
        return -1;
    return mine.st_ino == theirs.st_ino && mine.st_dev == theirs.st_dev;
}

/* The major number of DRBD devices (the kernel's Documentation/admin-guide/devices.txt). */
#define VOLUME_MAJOR 147

/*
 * Return whether a link in /proc points to the DRBD device, or to a file on it. Compare device
 * numbers rather than paths, because a path can mean a different file in another mount namespace.
 */
static bool leads_to(unsigned minor, const char *link)
{
    struct statx file;
    if (statx(AT_FDCWD, link, AT_STATX_DONT_SYNC, STATX_TYPE, &file))
        return false;
    return (file.stx_dev_major == VOLUME_MAJOR && file.stx_dev_minor == minor) ||
           (S_ISBLK(file.stx_mode) && file.stx_rdev_major == VOLUME_MAJOR &&
            file.stx_rdev_minor == minor);
}

static bool has_open(pid_t pid, unsigned minor)
{
    char path[64 + NAME_MAX];
    bool found = false;
    snprintf(path, sizeof(path), "/proc/%d/fd", (int)pid);
    DIR *folder = opendir(path);
    for (struct dirent *entry; folder && !found && (entry = readdir(folder));) {
        snprintf(path, sizeof(path), "/proc/%d/fd/%s", (int)pid, entry->d_name);
        found = leads_to(minor, path);
    }
    if (folder)
        closedir(folder);
    return found;
}

static bool has_mapped(pid_t pid, unsigned minor)
{
    char path[64], device[32], found[32] = "", *line = NULL;
    size_t room = 0;
    snprintf(path, sizeof(path), "/proc/%d/maps", (int)pid);
    snprintf(device, sizeof(device), "%02x:%02x", VOLUME_MAJOR, minor);
    FILE *file = fopen(path, "re");
    while (file && strcmp(found, device) != 0 && getline(&line, &room, file) > 0)
        sscanf(line, "%*s %*s %*s %31s", found);
    free(line);
    if (file)
        fclose(file);
    return !strcmp(found, device);
}

bool operation_uses_volume(pid_t pid, unsigned minor)
{
    static const char *const links[] = {"cwd", "root", "exe"};
    char path[64];
    for (size_t i = 0; i < COUNT(links); i++) {
        snprintf(path, sizeof(path), "/proc/%d/%s", (int)pid, links[i]);
        if (leads_to(minor, path))
            return true;
    }
    return has_open(pid, minor) || has_mapped(pid, minor);
}

int operation_end_volume_user(pid_t pid, unsigned minor, bool kills)
{
    const int number = kills ? SIGKILL : SIGTERM;
    if (pid <= 1)
        return privilege_refuse(EPERM, "send signal %d to process %d", number, (int)pid);
    /*
     * The pidfd ensures that the signal cannot reach another process that reuses the PID after the
     * check.
     */
    AUTO_CLOSE const int fd = pidfd_of(pid);
    if (fd < 0 && errno != ENOSYS)
        return -1;
    if (operation_uses_volume(pid, minor))
        return fd < 0 ? kill(pid, number)
                      : (int)syscall(SYS_pidfd_send_signal, fd, number, NULL, 0);
    errno = EPERM;
    return -1;
}
