#include "backends/volume/drbd/metadata.h"

#include <dirent.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include "backends/volume/drbd/commands.h"
#include "base/array.h"
#include "base/file.h"
#include "base/string_match.h"

/* The current UUID of new metadata: UUID_JUST_CREATED of linux/drbd.h. */
#define JUST_CREATED "0000000000000004:"

#define SECTOR 512

/*
 * Run a drbdmeta command on a volume's metadata.
 * @param option An option for drbdmeta, or NULL.
 * @param value The command's argument, or NULL.
 */
static bool run(struct command *tool, const struct drbd_place *place, const char *option,
                const char *command, const char *value)
{
    /*
     * With DRBD 9, get-gi and set-gi work on the generation identifiers of one peer. Any peer will
     * do, because the current UUID is the same for all.
     */
    const bool for_peer = place->version == DRBD_9 && strstr(command, "-gi");
    const char *index = place->index ? place->index : "flex-external";
    command_add(tool, "drbdmeta", option, for_peer ? "--node-id=0" : NULL, place->minor,
                place->version == DRBD_9 ? "v09" : "v08", place->meta ? place->meta : place->disk,
                place->meta ? index : "internal", command, value);
    tool->hurry = place->hurry;
    tool->limit_ms = COMMAND_QUICK_MS;
    return volume_tool_run(tool, NULL);
}

static struct drbd_place with_other_version(const struct drbd_place *place)
{
    struct drbd_place other = *place;
    other.version = place->version == DRBD_9 ? DRBD_8_4 : DRBD_9;
    return other;
}

/*
 * Read the device UUID. drbdmeta exits with 1 if it finds no metadata, and with 10 or more if it
 * cannot open or read the device.
 */
static enum drbd_metadata read_uuid(const struct drbd_place *place, uint64_t *uuid)
{
    struct command tool = {.output_max = VOLUME_OUTPUT_MAX};
    const bool found = run(&tool, place, NULL, "read-dev-uuid", NULL);
    *uuid = found ? strtoull(tool.output, NULL, 16) : 0;
    free(tool.output);
    if (found)
        return DRBD_METADATA_VALID;
    return tool.status == 1 ? DRBD_METADATA_NONE : DRBD_METADATA_UNKNOWN;
}

enum drbd_metadata drbd_metadata_look(const struct drbd_place *place, uint64_t *uuid)
{
    const struct drbd_place other = with_other_version(place);
    const enum drbd_metadata found = read_uuid(place, uuid);
    if (found != DRBD_METADATA_NONE)
        return found;
    /*
     * Run apply-al, as every attach does: it also moves internal metadata to the end of a grown
     * disk.
     */
    if (!place->meta && run(&(struct command){0}, place, NULL, "apply-al", NULL))
        return read_uuid(place, uuid);
    return read_uuid(&other, uuid) == DRBD_METADATA_VALID ? DRBD_METADATA_OTHER
                                                          : DRBD_METADATA_NONE;
}

uint64_t drbd_metadata_uuid(const struct drbd_place *place)
{
    const struct drbd_place other = with_other_version(place);
    uint64_t uuid;
    if (read_uuid(place, &uuid) == DRBD_METADATA_NONE)
        read_uuid(&other, &uuid);
    return uuid;
}

/*
 * Run apply-al first: after a crash, the activity log must be applied to the bitmap while the
 * metadata still have the old format.
 */
bool drbd_metadata_convert(const struct drbd_place *place, char fault[VOLUME_FAULT_SIZE])
{
    const struct drbd_place old = with_other_version(place);
    struct command tool = {0};
    return (run(&tool, &old, NULL, "apply-al", NULL) &&
            run(&tool, place, "--force", "create-md", "1")) ||
           volume_fail(fault, "%s", tool.text);
}

bool drbd_metadata_wipe_other(const struct drbd_place *place, char fault[VOLUME_FAULT_SIZE])
{
    const struct drbd_place other = with_other_version(place);
    struct command tool = {0};
    return read_uuid(&other, &(uint64_t){0}) == DRBD_METADATA_NONE ||
           run(&tool, &other, "--force", "wipe-md", NULL) || volume_fail(fault, "%s", tool.text);
}

bool drbd_metadata_are_new(const struct drbd_place *place)
{
    struct command tool = {.output_max = VOLUME_OUTPUT_MAX};
    const bool are =
        run(&tool, place, NULL, "get-gi", NULL) && starts_with(tool.output, JUST_CREATED);
    free(tool.output);
    return are;
}

bool drbd_metadata_declare(const struct drbd_place *place, char fault[VOLUME_FAULT_SIZE])
{
    struct command tool = {0};
    char identifiers[48];
    uint64_t uuid;
    if (getrandom(&uuid, sizeof(uuid), 0) != sizeof(uuid))
        return volume_fail(fault, "The kernel gives no random number.");
    /*
     * The fields are the current UUID, three unset UUIDs, and the flags "consistent" and "was up to
     * date". The UUID's lowest bit must be 0, since it means "primary".
     */
    snprintf(identifiers, sizeof(identifiers), "%016" PRIX64 ":0:0:0:1:1", uuid << 1);
    return run(&tool, place, "--force", "set-gi", identifiers) ||
           volume_fail(fault, "%s", tool.text);
}

/* Disks. */

/*
 * Read an attribute of a block device from /sys. Return a string that the caller frees, or NULL if
 * the file is missing or empty.
 */
static char *read_attribute(const char *device, const char *above, const char *name)
{
    struct stat status;
    char path[128];
    if (stat(device, &status) || !S_ISBLK(status.st_mode))
        return NULL;
    snprintf(path, sizeof(path), "/sys/dev/block/%u:%u/%s%s", major(status.st_rdev),
             minor(status.st_rdev), above, name);
    char *text = file_read_at(AT_FDCWD, path, 8192, NULL);
    if (text && text[strspn(text, " \n")])
        return text;
    free(text);
    return NULL;
}

/*
 * Add `text` to an FNV-1a hash. The resulting disk identities are stored across restarts, so this
 * function must not change.
 */
static uint64_t mix(uint64_t hash, const char *text)
{
    for (; text && *text; text++)
        hash = (hash ^ (unsigned char)*text) * UINT64_C(0x100000001b3);
    return hash;
}

uint64_t drbd_disk_identity(const char *device)
{
    static const char *const names[] = {"dm/uuid",       "dm/name",          "md/uuid",
                                        "wwid",          "device/wwid",      "serial",
                                        "device/serial", "loop/backing_file"};
    AUTO_FREE char *partition = read_attribute(device, "", "partition");
    AUTO_FREE char *text = NULL;
    for (size_t i = 0; !text && i < COUNT(names); i++)
        text = read_attribute(device, partition ? "../" : "", names[i]);
    return mix(mix(DRBD_NO_IDENTITY, text), partition);
}

/*
 * The check compares device numbers, because a device keeps its number while DRBD holds it open,
 * even if its path changes.
 */
enum drbd_backing drbd_disk_backs(const char *device, const char *minor)
{
    char path[NAME_MAX + 8];
    AUTO_FREE char *number = read_attribute(device, "", "dev");
    enum drbd_backing found = DRBD_BACKING_UNKNOWN;
    snprintf(path, sizeof(path), "/sys/block/drbd%s/slaves", minor);
    AUTO_CLOSEDIR DIR *folder = opendir(path);
    for (struct dirent *entry; folder && found != DRBD_BACKING_SAME && (entry = readdir(folder));) {
        snprintf(path, sizeof(path), "%s/dev", entry->d_name);
        AUTO_FREE char *held =
            *entry->d_name == '.' ? NULL : file_read_at(dirfd(folder), path, 4096, NULL);
        if (held)
            found = number && !strcmp(held, number) ? DRBD_BACKING_SAME : DRBD_BACKING_OTHER;
    }
    return found;
}

uint64_t drbd_disk_size(const char *device)
{
    AUTO_FREE char *text = read_attribute(device, "", "size");
    return text ? strtoull(text, NULL, 10) * SECTOR : 0;
}
