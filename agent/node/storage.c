/*
 * Metrics of disks and file systems.
 */
#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statvfs.h>

#include "agent/node/metrics.h"
#include "agent/program/node_file.h"
#include "base/string_match.h"

#define SECTOR 512
#define MILLISECONDS 1e3

/* Disks. */

/* A line of /proc/diskstats (the kernel's Documentation/admin-guide/iostats.rst). */
struct disk {
    char name[64];
    uint64_t reads, read_sectors, read_ms, writes, written_sectors, write_ms, busy_ms;
};

static bool read_disk(const char *line, struct disk *disk)
{
    return sscanf(line,
                  "%*u %*u %63s %" SCNu64 " %*u %" SCNu64 " %" SCNu64 " %" SCNu64 " %*u %" SCNu64
                  " %" SCNu64 " %*u %" SCNu64,
                  disk->name, &disk->reads, &disk->read_sectors, &disk->read_ms, &disk->writes,
                  &disk->written_sectors, &disk->write_ms, &disk->busy_ms) == 8;
}

/*
 * Whether `name` is a partition of `disk`. /proc/diskstats lists each disk just before its
 * partitions. sda1 is a partition of sda, and nvme0n1p1 of nvme0n1, but dm-10 is not a partition of
 * dm-1.
 */
static bool is_partition(const char *name, const char *disk)
{
    size_t length = strlen(disk);
    if (!length || strncmp(name, disk, length) != 0)
        return false;
    name += length;
    if (isdigit((unsigned char)disk[length - 1]) && *name++ != 'p')
        return false;
    return isdigit((unsigned char)*name);
}

static void add_disk(struct metric_table *table, const struct disk *disk)
{
    double *row = metric_table_add(table, (const char *[]){disk->name});
    row[0] = metric_whole(disk->reads);
    row[1] = metric_whole(disk->writes);
    row[2] = metric_whole(disk->read_sectors * SECTOR);
    row[3] = metric_whole(disk->written_sectors * SECTOR);
    row[4] = (double)disk->read_ms / MILLISECONDS;
    row[5] = (double)disk->write_ms / MILLISECONDS;
    row[6] = (double)disk->busy_ms / MILLISECONDS;
}

static enum outcome read_disks(struct backend *backend, const struct snapshot *running,
                               struct metric_table *table, struct error *err)
{
    char *text = proc_file_read("/proc/diskstats"), *rest = text, *line;
    char whole[64] = "";
    while (rest && (line = strsep(&rest, "\n"))) {
        struct disk disk;
        if (!read_disk(line, &disk) || is_partition(disk.name, whole))
            continue;
        memcpy(whole, disk.name, sizeof(whole));
        /* skip unused devices, such as the many empty loop devices */
        if (disk.reads || disk.writes)
            add_disk(table, &disk);
    }
    free(text);
    return DONE;
}

/* File systems. */

/* A parsed line of /proc/self/mountinfo. The strings point into the line. */
struct mounted {
    const char *device, *type, *folder;
    unsigned major, minor;
};

/*
 * Decode octal escapes such as \040 in place. The kernel writes them in mountinfo for blanks and
 * backslashes.
 */
static void unescape(char *text)
{
    char *to = text;
    for (; *text; text++) {
        if (text[0] == '\\' && text[1] && text[2] && text[3]) {
            *to++ = (char)((text[1] - '0') << 6 | (text[2] - '0') << 3 | (text[3] - '0'));
            text += 3;
        } else {
            *to++ = *text;
        }
    }
    *to = '\0';
}

static bool read_mounted(char *line, struct mounted *mounted)
{
    char *last = strstr(line, " - "), *words[5] = {0};
    if (!last)
        return false;
    *last = '\0';
    last += 3;
    for (size_t i = 0; i < 5; i++)
        words[i] = strsep(&line, " ");
    char *type = strsep(&last, " "), *device = strsep(&last, " ");
    if (!words[4] || !device || sscanf(words[2], "%u:%u", &mounted->major, &mounted->minor) != 2)
        return false;
    unescape(words[4]);
    unescape(device);
    mounted->type = type;
    mounted->folder = words[4];
    mounted->device = device;
    return true;
}

/* Whether the file system can be queried without waiting for another node or program. */
static bool is_local(const struct mounted *mounted)
{
    return starts_with(mounted->device, "/dev/") && !starts_with(mounted->type, "fuse");
}

/*
 * Whether the device already has a row. A file system that is mounted several times is reported
 * once.
 */
static bool is_listed(const struct metric_table *table, const char *device)
{
    const char *at = table->labels;
    for (size_t i = 0; i < table->count; i++) {
        if (!strcmp(at, device))
            return true;
        for (size_t label = 0; table->source->labels[label]; label++)
            at += strlen(at) + 1;
    }
    return false;
}

static void add_file_system(struct metric_table *table, const struct mounted *mounted)
{
    struct statfs64 status;
    if (is_listed(table, mounted->device) ||
        !node_file_system_stat_blocking(mounted->folder, &status))
        return;
    double *row = metric_table_add(table, (const char *[]){mounted->device, mounted->folder});
    row[0] = metric_whole((uint64_t)status.f_blocks * status.f_frsize);
    row[1] = metric_whole((uint64_t)status.f_bavail * status.f_frsize);
    row[2] = metric_whole(status.f_files);
    row[3] = metric_whole(status.f_ffree);
    row[4] = metric_whole((status.f_flags & ST_RDONLY) != 0);
}

static enum outcome read_file_systems(struct backend *backend, const struct snapshot *running,
                                      struct metric_table *table, struct error *err)
{
    AUTO_FCLOSE FILE *file = node_file_open("/proc/self/mountinfo");
    AUTO_FREE char *line = NULL;
    size_t room = 0;
    while (file && getline(&line, &room, file) > 0) {
        struct mounted mounted;
        if (read_mounted(line, &mounted) && is_local(&mounted))
            add_file_system(table, &mounted);
    }
    return DONE;
}

static const struct metric disk_metrics[] = {
    {"reads", NULL, METRIC_COUNTER, "Reads that were completed.", false},
    {"writes", NULL, METRIC_COUNTER, "Writes that were completed.", false},
    {"read-bytes", "bytes", METRIC_COUNTER, "Octets that were read.", false},
    {"written-bytes", "bytes", METRIC_COUNTER, "Octets that were written.", false},
    {"read-seconds", "seconds", METRIC_COUNTER, "Time that reads took, all together.", false},
    {"write-seconds", "seconds", METRIC_COUNTER, "Time that writes took, all together.", false},
    {"busy-seconds", "seconds", METRIC_COUNTER, "Time in which the disk had work.", false},
    {0},
};

/*
 * The period in seconds after which the disk time counters wrap around. The kernel reports them as
 * milliseconds in 32 bits.
 */
#define WRAP (4294967296 / MILLISECONDS)
static const double disk_wraps[] = {0, 0, 0, 0, WRAP, WRAP, WRAP};

static const struct metric file_system_metrics[] = {
    {"size-bytes", "bytes", METRIC_GAUGE, "Size of the file system.", false},
    {"available-bytes", "bytes", METRIC_GAUGE, "Room for users without privileges.", false},
    {"files-limit", NULL, METRIC_GAUGE, "Files that it can have (inodes).", false},
    {"files-free", NULL, METRIC_GAUGE, "Files that can still be made (inodes).", false},
    {"read-only", NULL, METRIC_GAUGE, "1 if it is mounted read-only, else 0.", false},
    {0},
};

const struct metric_source node_disk_source = {
    .resource = "node-disk",
    .labels = (const char *const[]){"device", NULL},
    .metrics = disk_metrics,
    .wraps = disk_wraps,
    .read = read_disks,
};

const struct metric_source node_file_system_source = {
    .resource = "node-file-system",
    .labels = (const char *const[]){"device", "mountpoint", NULL},
    .metrics = file_system_metrics,
    .read = read_file_systems,
};
