#include "backends/volume/use/users.h"

#include <ctype.h>
#include <dirent.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>
#include <uv.h>

#include "agent/disk/user.h"
#include "backends/volume/model/area.h"
#include "backends/volume/use/mounts.h"
#include "base/array.h"
#include "base/file.h"
#include "privilege/privilege.h"

/* The maximum number of processes that a message names. The others are only counted. */
#define NAMED_MOST 10

/*
 * GRACE_MS is how long processes get to exit after SIGTERM, and again after SIGKILL. LOOK_MS is the
 * polling interval during that wait.
 */
#define GRACE_MS 5000
#define LOOK_MS 100

struct processes {
    pid_t *list;
    size_t count, room;
};

/* Whether a process sees a mount of the volume. */
static bool sees_mount(pid_t pid, unsigned minor)
{
    AUTO_FREE char *mounts = volume_mounts_of(pid);
    return volume_is_mounted(mounts, minor, NULL);
}

static struct processes find(bool (*is)(pid_t pid, unsigned minor), unsigned minor,
                             const atomic_bool *hurry)
{
    struct processes found = {0};
    AUTO_CLOSEDIR DIR *folder = opendir("/proc");
    for (struct dirent *entry; folder && !atomic_load(hurry) && (entry = readdir(folder));) {
        const pid_t pid = (pid_t)strtol(entry->d_name, NULL, 10);
        if (pid > 0 && is(pid, minor))
            ARRAY_APPEND(found.list, found.count, found.room, pid);
    }
    return found;
}

/* Format a process as its name and PID, such as "postgres (812)". */
static const char *describe(pid_t pid, char text[64])
{
    char path[64];
    snprintf(path, sizeof(path), "/proc/%d/comm", (int)pid);
    AUTO_FREE char *name = file_read_at(AT_FDCWD, path, 256, NULL);
    const int length = name ? (int)strcspn(name, "\n") : 0;
    for (int i = 0; i < length; i++)
        if (!isprint((unsigned char)name[i]))
            name[i] = '?';
    snprintf(text, 64, "%.*s (%d)", length < 32 ? length : 32, name ? name : "", (int)pid);
    return text;
}

static void write_processes(FILE *out, const char *beginning, struct processes processes)
{
    char text[64];
    for (size_t i = 0; i < processes.count && i < NAMED_MOST; i++)
        fprintf(out, "%s%s", i ? ", " : beginning, describe(processes.list[i], text));
    if (processes.count > NAMED_MOST)
        fprintf(out, " and %zu more", processes.count - NAMED_MOST);
    if (processes.count)
        fputc('.', out);
    free(processes.list);
}

static void write_mounts_below(FILE *out, const char *mounts, const char *point)
{
    struct mount_line mount;
    const size_t length = strlen(point);
    while (volume_mount_next(&mounts, &mount))
        if (!strncmp(mount.point, point, length) && mount.point[length] == '/')
            fprintf(out, " A file system (%s) is mounted below it, at %s.", mount.type,
                    mount.point);
}

void volume_users_name(unsigned minor, const atomic_bool *hurry, char fault[VOLUME_FAULT_SIZE])
{
    char holder[DISK_USER_SIZE];
    struct mount_line mount;
    AUTO_FCLOSE FILE *out = fmemopen(fault, VOLUME_FAULT_SIZE - 1, "a");
    if (!out)
        return;
    AUTO_FREE char *mounts = volume_mounts();
    fault[VOLUME_FAULT_SIZE - 1] = 0;
    write_processes(out, " It is used by ", find(privilege_uses_volume, minor, hurry));
    if (volume_mount_find(mounts, minor, NULL, &mount))
        write_mounts_below(out, mounts, mount.point);
    else
        write_processes(out, " It is mounted in the mount namespace of ",
                        find(sees_mount, minor, hurry));
    if (disk_find_holder(makedev(VOLUME_MAJOR, minor), holder))
        fprintf(out, " It is held: %s.", holder);
}

/*
 * Send SIGTERM, or SIGKILL if `kills` is set, to the processes that use the volume, and wait for
 * them to release it.
 * @return Whether any process used the volume.
 */
static bool signal_users(const char *resource, unsigned minor, bool kills, const atomic_bool *hurry)
{
    char text[64];
    struct processes users = find(privilege_uses_volume, minor, hurry);
    const uint64_t end = uv_hrtime() + GRACE_MS * UINT64_C(1000000);
    for (size_t i = 0; i < users.count; i++) {
        log_warning(AREA_VOLUME, "%s: %s still uses /dev/drbd%u and gets %s", resource,
                    describe(users.list[i], text), minor, kills ? "SIGKILL" : "SIGTERM");
        privilege_end_volume_user(users.list[i], minor, kills);
    }
    for (size_t i = 0; i < users.count; i++)
        while (uv_hrtime() < end && !atomic_load(hurry) &&
               privilege_uses_volume(users.list[i], minor))
            poll(NULL, 0, LOOK_MS);
    free(users.list);
    return users.count;
}

void volume_users_end(const char *resource, unsigned minor, const atomic_bool *hurry)
{
    if (signal_users(resource, minor, false, hurry))
        signal_users(resource, minor, true, hurry);
}
