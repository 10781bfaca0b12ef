#include "backends/volume/use/use.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "agent/disk/content.h"
#include "backends/volume/model/area.h"
#include "backends/volume/model/resource_file.h"
#include "backends/volume/use/mounts.h"
#include "backends/volume/use/services.h"
#include "backends/volume/use/users.h"

/* The timeout of mkfs, which writes a lot on a large volume. */
#define MAKE_MS 600000

/*
 * The pause before a retry of an unmount or a demotion. A program that merely inspects a file
 * system keeps it busy for a moment.
 */
#define MOMENT_MS 200

#define DEVICE_SIZE 32

static const char *device_of(unsigned minor, char path[DEVICE_SIZE])
{
    snprintf(path, DEVICE_SIZE, "/dev/drbd%u", minor);
    return path;
}

static bool run(struct use *use, bool outside, const char *const *arguments)
{
    struct command tool = {.hurry = use->ledger->hurry, .outside = outside};
    return volume_tool_run(&tool, arguments) || volume_fail(use->fault, "%s", tool.text);
}

/* A value of when-busy that somebody has set always holds. */
static bool ends_processes(const struct use *use)
{
    const char *when_busy = leaf_value(use->node, "when-busy");
    return when_busy ? !strcmp(when_busy, "end-processes") : use->compelled;
}

/*
 * Run a command that fails while a volume is in use, and retry it once. Before the retry, end the
 * processes that use the volume, if that is allowed.
 */
static bool run_when_free(struct use *use, unsigned minor, bool outside,
                          const char *const *arguments)
{
    if (run(use, outside, arguments))
        return true;
    if (ends_processes(use))
        volume_users_end(use->ledger->resource, minor, use->ledger->hurry);
    poll(NULL, 0, MOMENT_MS);
    if (run(use, outside, arguments))
        return true;
    volume_users_name(minor, use->ledger->hurry, use->fault);
    return false;
}

/*
 * Return the object whose role drbdsetup changes. DRBD 8.4 has a role for each volume (minor), and
 * DRBD 9 one for the whole resource.
 */

static const char *role_object(const struct use *use, const struct use_volume *volume,
                               char minor[DEVICE_SIZE])
{
    snprintf(minor, DEVICE_SIZE, "%u", volume->minor);
    return use->version == DRBD_8_4 ? minor : use->ledger->resource;
}

static bool demote(struct use *use, const struct use_volume *volume)
{
    char minor[DEVICE_SIZE];
    return run_when_free(use, volume->minor, false,
                         ARGUMENTS("drbdsetup", "secondary", role_object(use, volume, minor)));
}

/*
 * Demote the first count volumes again, after the promotion of a later one was refused. Does
 * nothing if the resource was primary before.
 */
static void demote_first(struct use *use, size_t count)
{
    char minor[DEVICE_SIZE];
    struct command tool = {.hurry = use->ledger->hurry};
    while (!use->primary && count--)
        volume_tool_run(&tool, ARGUMENTS("drbdsetup", "secondary",
                                         role_object(use, &use->volumes[count], minor)));
}

/*
 * Declare the local data current on each volume with `forced` set, by giving the volume its first
 * data generation UUID. This is needed on a DRBD 9 primary, where "primary --force" does nothing.
 */
static bool declare_current(struct use *use)
{
    char minor[DEVICE_SIZE];
    for (size_t i = 0; i < use->count; i++) {
        snprintf(minor, sizeof(minor), "%u", use->volumes[i].minor);
        if (use->volumes[i].forced &&
            !run(use, false, ARGUMENTS("drbdsetup", "new-current-uuid", minor, "--force-resync")))
            return false;
    }
    return true;
}

static bool promote(struct use *use)
{
    char minor[DEVICE_SIZE], device[DEVICE_SIZE];
    if (use->version != DRBD_8_4 && use->primary && !declare_current(use))
        return false;
    bool forced = use->without_quorum;
    for (size_t i = 0; i < use->count; i++)
        forced = forced || use->volumes[i].forced;
    for (size_t i = 0; i < use->count; i++) {
        const struct use_volume *volume = &use->volumes[i];
        const bool force = use->version == DRBD_8_4 ? volume->forced : forced;
        const bool due = use->version == DRBD_8_4
                             ? volume->current && (!use->primary || use->count > 1)
                             : !use->primary && !i;
        if ((due || force) &&
            !run(use, false,
                 ARGUMENTS("drbdsetup", "primary", role_object(use, volume, minor),
                           force ? "--force" : NULL))) {
            demote_first(use, i);
            return false;
        }
    }
    /*
     * If the backing disk was erased, wipe the DRBD device too. The device is smaller than its
     * disk, so the wipe of the disk's end may have missed the device's end.
     */
    for (size_t i = 0; i < use->count; i++)
        if (use->volumes[i].forced && use->volumes[i].erased &&
            !disk_clear(device_of(use->volumes[i].minor, device), use->ledger->hurry, use->fault))
            return false;
    return true;
}

/* Unmounting. */

/*
 * Find the newest mount among the volumes marked in `chosen`, and return whether there is one. Set
 * *covered if another file system is mounted over that mount.
 */
static bool find_last(const char *mounts, const bool *chosen, const struct use *use,
                      struct mount_line *last, bool *covered)
{
    struct mount_line mount;
    bool found = false;
    while (volume_mount_next(&mounts, &mount)) {
        *covered = *covered || (found && !strcmp(mount.point, last->point));
        for (size_t i = 0; i < use->count; i++) {
            if (!chosen[i] || mount.major != VOLUME_MAJOR || mount.minor != use->volumes[i].minor)
                continue;
            *last = mount;
            *covered = false;
            found = true;
        }
    }
    return found;
}

/*
 * Unmount all mounts of the volumes marked in `chosen`, newest first, including mounts that the
 * agent has not made.
 */
static bool unmount(struct use *use, const bool *chosen)
{
    for (;;) {
        struct mount_line mount;
        bool covered = false;
        char *mounts = volume_mounts();
        if (!mounts)
            return volume_fail(use->fault, "The mounts cannot be read: %s.", strerror(errno));
        const bool found = find_last(mounts, chosen, use, &mount, &covered);
        free(mounts);
        if (!found)
            break;
        const bool recursive = use->compelled && ends_processes(use);
        if (covered && !recursive)
            return volume_fail(use->fault,
                               "Another file system is mounted over it at %s. Unmount that.",
                               mount.point);
        if (!run_when_free(use, mount.minor, true,
                           ARGUMENTS("umount", mount.point, recursive ? "--recursive" : NULL)))
            return false;
        use->disturbed = true;
    }
    for (size_t i = 0; i < use->count; i++)
        if (chosen[i])
            ledger_mount_put(use->ledger, use->volumes[i].minor, NULL);
    return true;
}

/*
 * Stop the services, then unmount. If the unmount fails, also report a service that failed to stop,
 * since that is often the cause.
 */
static bool withdraw(struct use *use, size_t keep, const bool *chosen)
{
    char stop[VOLUME_FAULT_SIZE], other[VOLUME_FAULT_SIZE];
    use->disturbed = use->ledger->service_count > keep;
    services_stop(use->ledger, keep, stop);
    if (use->ledger->service_count > keep)
        return volume_fail(use->fault, "The agent ends.");
    if (unmount(use, chosen))
        return true;
    memcpy(other, use->fault, sizeof(other));
    return volume_fail(use->fault, "%s%s%s", other, *stop ? " " : "", stop);
}

bool use_end(struct use *use)
{
    AUTO_FREE bool *chosen = xcalloc(use->count, sizeof(*chosen));
    bool stops = use->whole;

    for (size_t i = 0; i < use->count; i++) {
        chosen[i] = use->whole || use->volumes[i].leaves;
        stops = stops || (chosen[i] && ledger_mount_find(use->ledger, use->volumes[i].minor));
    }
    bool fine = withdraw(use, stops ? 0 : use->ledger->service_count, chosen);
    for (size_t i = 0; fine && use->primary && i < use->count; i++)
        if (chosen[i] && (use->version == DRBD_8_4 || (use->whole && !i)))
            fine = demote(use, &use->volumes[i]);
    /* Forget the mounts of devices that no longer exist. */
    while (fine && use->whole && use->ledger->mount_count)
        ledger_mount_put(use->ledger, use->ledger->mounts->minor, NULL);
    return fine;
}

/* Mounting. */

/* Return a volume's configuration if it includes a file system, or else NULL. */
static const struct lyd_node *place_of(const struct use *use, const struct use_volume *volume)
{
    const struct lyd_node *place = volume_place_of(use->node, volume->number);
    return child_node(place, "file-system") ? place : NULL;
}

/* Return whether a volume is mounted differently from its configuration. */
static bool is_misplaced(const struct use *use, const struct use_volume *volume, const char *mounts)
{
    struct mount_line mount;
    struct ledger_mount wanted;
    const struct lyd_node *place = place_of(use, volume);
    if (!volume_is_mounted(mounts, volume->minor, NULL))
        return false;
    /*
     * The volume has no configured file system. So a mount that the agent has made must go, but one
     * that an operator has made stays.
     */
    if (!place)
        return ledger_mount_find(use->ledger, volume->minor);
    ledger_mount_read(place, &wanted);
    const struct ledger_mount *former = ledger_mount_find(use->ledger, volume->minor);
    /*
     * Changed options also need an unmount, because a remount would keep the options that were
     * removed.
     */
    return !volume_mount_find(mounts, volume->minor, wanted.point, &mount) ||
           strcmp(mount.type, wanted.type) != 0 ||
           (mount.read_only && volume_mount_is_closed(&mount, wanted.options)) ||
           (former && strcmp(former->options, wanted.options) != 0);
}

/*
 * Create the file system, but only on a device that is proven empty. This happens once in the life
 * of a volume.
 */
static bool make(struct use *use, struct use_volume *volume, const char *type)
{
    char device[DEVICE_SIZE];
    struct disk_content content;
    struct command tool = {.hurry = use->ledger->hurry, .limit_ms = MAKE_MS};
    disk_judge(device_of(volume->minor, device), use->ledger->hurry, &content);
    if (content.state == DISK_UNKNOWN)
        return volume_fail(use->fault, "No file system is made on %s: %s", device, content.text);
    if (content.state == DISK_EMPTY) {
        if (!volume_tool_run(&tool, ARGUMENTS("mkfs", "-t", type, "-q", device)))
            return volume_fail(use->fault, "%s cannot be made on %s: %s", type, device, tool.text);
        log_notice(AREA_VOLUME, "%s/%u: %s made", use->ledger->resource, volume->number, type);
    }
    volume->used = true;
    return true;
}

/* Improve the error of a failed mount by describing what the device holds. Always returns false. */
static bool explain(struct use *use, const struct use_volume *volume,
                    const struct ledger_mount *wanted)
{
    const char *type = wanted->type;
    char device[DEVICE_SIZE], said[VOLUME_FAULT_SIZE];
    struct disk_content content;
    disk_judge(device_of(volume->minor, device), use->ledger->hurry, &content);
    memcpy(said, use->fault, sizeof(said));
    if (content.state == DISK_EMPTY && volume->used)
        return volume_fail(use->fault,
                           "%s is empty though the volume has held data, so no file system is "
                           "made. If the peer has the data, call secondary and invalidate here.",
                           device);
    if (content.state == DISK_EMPTY)
        return volume_fail(use->fault, "%s is empty. Set create of its file-system to true.",
                           device);
    if (content.state == DISK_HOLDS && !content.signatures)
        return volume_fail(use->fault,
                           "%s holds %s, and no %s. If the volume is new and its mkfs was "
                           "interrupted, run 'mkfs -t %s %s', which erases it.",
                           device, content.text, type, type, device);
    if (content.state == DISK_HOLDS && strcmp(content.name, type) != 0)
        return volume_fail(use->fault, "%s holds %s, and no %s. %s", device, content.text, type,
                           said);
    return *wanted->options &&
           volume_fail(use->fault, "%s cannot be mounted with the options %s: %s", device,
                       wanted->options, said);
}

static bool mount_new(struct use *use, struct use_volume *volume, const struct lyd_node *place,
                      const struct ledger_mount *wanted)
{
    char device[DEVICE_SIZE];
    if (!volume->current && !volume->forced)
        return volume_fail(use->fault,
                           "%s/%u has no current data. If the volume is new, call create-metadata "
                           "on each node, and primary with confirm use-local-data here.",
                           use->ledger->resource, volume->number);
    if (use->peer_primary)
        return volume_fail(use->fault,
                           "Another node is primary, too, and %s does not bear two nodes.",
                           wanted->type);
    if (leaf_flag(place, "file-system/create") && !volume->used && !make(use, volume, wanted->type))
        return false;
    /*
     * Create a missing mount point with install(1). Unlike mkdir, it makes the parent folders
     * accessible to all users, whatever the umask.
     */
    const bool missing = access(wanted->point, F_OK) && errno == ENOENT;
    if (!run(use, true,
             ARGUMENTS(missing ? "install" : "mkdir", missing ? "-d" : "-p", wanted->point)))
        return false;
    return run(use, true,
               ARGUMENTS("mount", "-t", wanted->type, "-o",
                         *wanted->options ? wanted->options : "defaults",
                         device_of(volume->minor, device), wanted->point)) ||
           explain(use, volume, wanted);
}

static bool is_free(struct use *use, const char *mounts, const char *point)
{
    struct mount_line other;
    return !volume_mount_find_other(mounts, point, &other) ||
           volume_fail(use->fault, "Another file system (%s) is mounted at %s. Unmount it.",
                       other.type, point);
}

static bool mount_one(struct use *use, struct use_volume *volume, const char *mounts)
{
    struct ledger_mount wanted;
    const struct lyd_node *place = place_of(use, volume);
    ledger_mount_read(place, &wanted);
    if (!volume_is_mounted(mounts, volume->minor, wanted.point) &&
        !(is_free(use, mounts, wanted.point) && mount_new(use, volume, place, &wanted))) {
        use->first_mount = !use->disturbed && !ledger_mount_find(use->ledger, volume->minor);
        return false;
    }
    volume->used = true;
    ledger_mount_put(use->ledger, volume->minor, &wanted);
    return true;
}

/*
 * Mount all file systems. Shorter mount points come first, because others may be nested in them.
 * @param done Scratch space for one flag per volume.
 */
static bool mount_all(struct use *use, bool *done)
{
    AUTO_FREE char *mounts = volume_mounts();
    bool fine = mounts || volume_fail(use->fault, "The mounts cannot be read.");
    memset(done, 0, use->count * sizeof(*done));
    while (fine) {
        size_t next = use->count, shortest = SIZE_MAX;
        for (size_t i = 0; i < use->count; i++) {
            const struct lyd_node *place = done[i] ? NULL : place_of(use, &use->volumes[i]);
            const size_t length =
                place ? strlen(leaf_value(place, "file-system/mount-point")) : SIZE_MAX;
            next = length < shortest ? i : next;
            shortest = length < shortest ? length : shortest;
        }
        if (next == use->count)
            break;
        done[next] = true;
        fine = mount_one(use, &use->volumes[next], mounts);
    }
    return fine;
}

/*
 * Set `chosen[i]` for each volume whose mount differs from the configuration. Return how many
 * services may keep running.
 */
static size_t choose_misplaced(struct use *use, bool *chosen)
{
    AUTO_FREE char *mounts = volume_mounts();
    size_t keep = services_count_right(use->ledger, use->node);
    for (size_t i = 0; mounts && i < use->count; i++) {
        const struct use_volume *volume = &use->volumes[i];
        /*
         * If somebody else has unmounted a volume, the services have lost their files and must
         * restart.
         */
        const bool lost = ledger_mount_find(use->ledger, volume->minor) &&
                          !volume_is_mounted(mounts, volume->minor, NULL);
        chosen[i] = is_misplaced(use, volume, mounts) || (lost && !place_of(use, volume));
        keep = chosen[i] || lost ? 0 : keep;
    }
    return keep;
}

bool use_begin(struct use *use)
{
    AUTO_FREE bool *chosen = xcalloc(use->count, sizeof(*chosen));
    const bool mounted = promote(use) && withdraw(use, choose_misplaced(use, chosen), chosen) &&
                         mount_all(use, chosen);
    const size_t running = use->ledger->service_count;
    return mounted && services_start(use->ledger, use->node, use->fault) &&
           (!volume_is_clustered(use->node) || services_confirm(use->ledger, running, use->fault));
}
