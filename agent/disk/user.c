#include "agent/disk/user.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "base/mount_line.h"

#define TABLE_MAX ((size_t)1 << 24)

static bool is_device(const char *path, dev_t device)
{
    struct stat status;
    return !strncmp(path, "/dev/", 5) && !stat(path, &status) && S_ISBLK(status.st_mode) &&
           status.st_rdev == device;
}

/*
 * Whether a line of mountinfo is a mount of the device. For Btrfs, mountinfo shows an anonymous
 * device number (major 0), so the mount's source path is compared instead.
 */
static bool is_mount_of(const char *line, const struct mount_line *mount, dev_t device)
{
    char source[256];
    const char *rest = strstr(line, " - ");
    if (mount->major)
        return makedev(mount->major, mount->minor) == device;
    return rest && sscanf(rest, " - %*s %255s", source) == 1 && is_device(source, device);
}

static bool find_mount(dev_t device, const char *subject, char user[DISK_USER_SIZE])
{
    char *rest = NULL;
    AUTO_FREE char *text = file_read_at(AT_FDCWD, "/proc/1/mountinfo", TABLE_MAX, NULL);
    struct mount_line mount;
    if (!text)
        snprintf(user, DISK_USER_SIZE, "%s may be mounted: /proc/1/mountinfo cannot be read",
                 subject);
    for (char *line = text ? strtok_r(text, "\n", &rest) : NULL; line && !*user;
         line = strtok_r(NULL, "\n", &rest))
        if (mount_line_read(line, &mount) && is_mount_of(line, &mount, device))
            snprintf(user, DISK_USER_SIZE, "%.40s is mounted at %.70s", subject, mount.point);
    return *user;
}

static bool find_swap(dev_t device, const char *subject, char user[DISK_USER_SIZE])
{
    char *rest = NULL;
    AUTO_FREE char *text = file_read_at(AT_FDCWD, "/proc/swaps", TABLE_MAX, NULL);
    for (char *line = text ? strtok_r(text, "\n", &rest) : NULL; line && !*user;
         line = strtok_r(NULL, "\n", &rest)) {
        line[strcspn(line, " \t")] = 0;
        if (is_device(line, device))
            snprintf(user, DISK_USER_SIZE, "%s is in use as swap space", subject);
    }
    return *user;
}

bool disk_find_holder(dev_t device, char user[DISK_USER_SIZE])
{
    char path[64];
    snprintf(path, sizeof(path), "/sys/dev/block/%u:%u/holders", major(device), minor(device));
    AUTO_CLOSEDIR DIR *folder = opendir(path);
    *user = 0;
    for (struct dirent *entry; folder && !*user && (entry = readdir(folder));)
        if (*entry->d_name != '.')
            snprintf(user, DISK_USER_SIZE, "%.64s is built on it", entry->d_name);
    return *user;
}

static bool find_direct_user(dev_t device, const char *subject, char user[DISK_USER_SIZE])
{
    return disk_find_holder(device, user) || find_mount(device, subject, user) ||
           find_swap(device, subject, user);
}

/*
 * Return the device number of the partition that an entry in a disk's sysfs folder stands for, or 0
 * if the entry is not a partition.
 */
static dev_t read_partition(DIR *disk, const char *name)
{
    char path[300];
    unsigned first = 0, second = 0;
    snprintf(path, sizeof(path), "%s/partition", name);
    if (*name == '.' || faccessat(dirfd(disk), path, F_OK, 0))
        return 0;
    snprintf(path, sizeof(path), "%s/dev", name);
    char *number = file_read_at(dirfd(disk), path, 4096, NULL), *end = number;
    if (number) {
        first = (unsigned)strtoul(number, &end, 10);
        second = *end ? (unsigned)strtoul(end + 1, NULL, 10) : 0;
    }
    free(number);
    return makedev(first, second);
}

bool disk_find_user(dev_t device, char user[DISK_USER_SIZE])
{
    char path[64], subject[64];
    if (find_direct_user(device, "it", user))
        return true;
    snprintf(path, sizeof(path), "/sys/dev/block/%u:%u", major(device), minor(device));
    AUTO_CLOSEDIR DIR *folder = opendir(path);
    for (struct dirent *entry; folder && !*user && (entry = readdir(folder));) {
        const dev_t partition = read_partition(folder, entry->d_name);
        snprintf(subject, sizeof(subject), "its partition %.26s", entry->d_name);
        if (partition)
            find_direct_user(partition, subject, user);
    }
    return *user;
}
