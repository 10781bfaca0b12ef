/*
 * Import LVM volume groups from LVM's metadata backups in /etc/lvm/backup. lvm.conf(5) says which
 * volumes are activated, and fstab(5) where they are mounted. The user names one of these files,
 * and the others are found relative to its folder.
 */
#include <dirent.h>
#include <mntent.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/array.h"
#include "importer/input.h"
#include "importer/lvm/lvm_read.h"

#define SECTOR 512
#define MEBIBYTE (UINT64_C(1) << 20)

/* A line of fstab(5). */
struct mount {
    struct place place;
    char *device, *folder, *type, *options; /* owned by this struct */
    bool taken;
};

/* The parsed lvm.conf and fstab of the machine whose volumes are imported. */
struct node {
    struct import *import;
    struct lvm_node *conf; /* the parsed lvm.conf, or NULL */
    struct mount *mounts;
    size_t count, room;
};

/* Mounts from fstab(5). */

static void read_mounts(struct node *node, const char *text, const char *file)
{
    struct place place = {import_file(node->import, file), 0};
    for (const char *line = text; *line; line += *line == '\n') {
        const size_t length = strcspn(line, "\n");
        char *copy = xformat("%.*s\n", (int)length, line), buffer[4096];
        struct mntent entry;
        FILE *stream = allocated(fmemopen(copy, length + 1, "r"));
        place.line++;
        line += length;
        if (length + 2 > sizeof(buffer)) {
            import_left(node->import, place, "a line of %zu characters is left out", length);
        } else if (getmntent_r(stream, &entry, buffer, sizeof(buffer))) {
            ARRAY_APPEND(node->mounts, node->count, node->room,
                         {.place = place,
                          .device = xstrdup(entry.mnt_fsname),
                          .folder = xstrdup(entry.mnt_dir),
                          .type = xstrdup(entry.mnt_type),
                          .options = xstrdup(entry.mnt_opts)});
        }
        fclose(stream);
        free(copy);
    }
}

/* Append a name in device-mapper's form, with hyphens doubled. Return the new end of the string. */
static char *map_name(char *to, const char *name)
{
    for (; *name; name++) {
        *to++ = *name;
        if (*name == '-')
            *to++ = '-';
    }
    *to = 0;
    return to;
}

/* Append an LVM UUID in device-mapper's form, without hyphens. Return the new end of the string. */
static char *add_id(char *to, const char *id)
{
    for (; id && *id; id++)
        if (*id != '-')
            *to++ = *id;
    *to = 0;
    return to;
}

/*
 * Return the fstab line that mounts a logical volume, or NULL. The line may use any of the device
 * paths that LVM and udev derive from the volume's name or UUID.
 */
static struct mount *find_mount(const struct node *node, const struct lvm_node *group,
                                const struct lvm_node *volume)
{
    const char *ids[] = {lvm_value(group->child, "id"), lvm_value(volume->child, "id")};
    AUTO_FREE char *name =
        xformat("%s-%s%s%s", group->name, volume->name, group->name, volume->name);
    AUTO_FREE char *id = xformat("%s%s", ids[0] ? ids[0] : "", ids[1] ? ids[1] : "");
    char *end = map_name(name, group->name);
    struct mount *found = NULL;
    *end = '-';
    map_name(end + 1, volume->name);
    add_id(add_id(id, ids[0]), ids[1]);
    char *paths[] = {xformat("/dev/%s/%s", group->name, volume->name),
                     xformat("/dev/mapper/%s", name), xformat("/dev/disk/by-id/dm-name-%s", name),
                     xformat("/dev/disk/by-id/dm-uuid-LVM-%s", id)};
    for (size_t i = 0; i < COUNT(paths); i++) {
        for (size_t j = 0; j < node->count && !found; j++)
            if (!strcmp(node->mounts[j].device, paths[i]))
                found = &node->mounts[j];
        free(paths[i]);
    }
    return found;
}

static bool has_option(const struct mount *mount, const char *option)
{
    const size_t length = strlen(option);
    for (const char *at = mount->options; at; at = strchr(at, ',')) {
        at += *at == ',';
        if (!strncmp(at, option, length) && (!at[length] || at[length] == ','))
            return true;
    }
    return false;
}

static bool is_system(const char *folder)
{
    return !strcmp(folder, "/") || !strcmp(folder, "/usr") || !strcmp(folder, "/var") ||
           !strcmp(folder, "/boot");
}

static bool is_known(const char *type)
{
    return !strcmp(type, "ext4") || !strcmp(type, "xfs") || !strcmp(type, "gfs2");
}

static void take_mount(struct import *import, struct mount *mount, struct lyd_node *volume)
{
    mount->taken = true;
    if (!strcmp(mount->type, "swap"))
        return;
    if (!is_known(mount->type)) {
        import_left(import, mount->place,
                    "%s: Noria mounts ext4, xfs and gfs2, not %s; leave this line in the file",
                    mount->device, mount->type);
        return;
    }
    import_leaf(import, mount->place, volume, "file-system/type", mount->type);
    if (has_option(mount, "noauto")) {
        import_left(import, mount->place,
                    "%s: with noauto it is not mounted at boot, and gets no mount-point",
                    mount->device);
        return;
    }
    import_leaf(import, mount->place, volume, "file-system/mount-point", mount->folder);
    if (strcmp(mount->options, "defaults") != 0)
        import_leaf(import, mount->place, volume, "file-system/options", mount->options);
}

/* Report the fstab lines that were not imported but may refer to logical volumes. */
static void report_skipped_mounts(const struct node *node)
{
    for (size_t i = 0; i < node->count; i++) {
        const struct mount *mount = &node->mounts[i];
        const char *device = mount->device;
        const bool named = !strncmp(device, "UUID=", 5) || !strncmp(device, "LABEL=", 6);
        if (mount->taken || is_system(mount->folder))
            continue;
        if (named && is_known(mount->type))
            import_left(node->import, mount->place,
                        "%s: if this is a logical volume, 'noriad --adopt' finds its name", device);
        else if (!strncmp(device, "/dev/mapper/", 12) || !strcmp(mount->type, "gfs2"))
            import_left(node->import, mount->place,
                        "%s: there are no metadata of such a volume beside this file; 'noriad "
                        "--adopt' asks LVM",
                        device);
    }
}

/* Importing logical volumes. */

static uint64_t number_at(const struct lvm_node *first, const char *path)
{
    const char *value = lvm_value(first, path);
    return value ? strtoull(value, NULL, 10) : 0;
}

static uint64_t count_extents(const struct lvm_node *volume)
{
    uint64_t count = 0;
    for (const struct lvm_node *child = volume->child; child; child = child->next)
        if (child->is_section)
            count += number_at(child->child, "extent_count");
    return count;
}

static bool is_snapshot(const struct lvm_node *volume)
{
    const char *type = lvm_value(volume->child, "segment1/type");
    return type && !strcmp(type, "snapshot");
}

/*
 * Return whether LVM shows a volume to users. For a snapshot, the visible volume is its COW store,
 * which holds the changes.
 */
static bool is_visible(const struct lvm_node *volumes, const struct lvm_node *volume)
{
    if (is_snapshot(volume))
        return false;
    for (const struct lvm_node *other = volumes; other; other = other->next)
        if (is_snapshot(other) && lvm_has(other->child, "segment1/cow_store", volume->name))
            return true;
    return lvm_has(volume->child, "status", "VISIBLE");
}

/*
 * Return whether an activation list in lvm.conf(5) allows a volume. Tags are not evaluated: a list
 * with a tag counts as allowing every volume.
 */
static bool is_listed(const struct node *node, const char *list, const char *group,
                      const char *volume)
{
    const struct lvm_node *found = lvm_find(node->conf, list);
    const size_t length = strlen(group);
    for (size_t i = 0; found && i < found->count; i++) {
        const char *value = found->values[i];
        if (*value == '@' ||
            (!strncmp(value, group, length) &&
             (!value[length] || (value[length] == '/' && !strcmp(value + length + 1, volume)))))
            return true;
    }
    return !found;
}

static void take_volume(const struct node *node, const struct lvm_node *group,
                        const struct lvm_node *volume, struct lyd_node *parent)
{
    struct import *import = node->import;
    struct lyd_node *entry =
        import_entry(import, volume->place, parent, "logical-volume", volume->name, NULL);
    struct mount *mount = find_mount(node, group, volume);
    const uint64_t size =
        count_extents(volume) * number_at(group->child, "extent_size") * SECTOR / MEBIBYTE;
    if (!entry)
        return;
    import_number(import, volume->place, entry, "size", (long)size);
    if (mount)
        take_mount(import, mount, entry);
    if (!is_listed(node, "activation/volume_list", group->name, volume->name) ||
        (!mount &&
         !is_listed(node, "activation/auto_activation_volume_list", group->name, volume->name)))
        import_leaf(import, volume->place, entry, "activation", "none");
    else if (mount && !strcmp(mount->type, "gfs2"))
        import_leaf(import, volume->place, entry, "activation", "shared");
}

/* Importing volume groups. */

static bool has_system(const struct node *node, const struct lvm_node *group)
{
    const struct lvm_node *volumes = lvm_find(group->child, "logical_volumes");
    bool found = false;
    for (const struct lvm_node *one = volumes ? volumes->child : NULL; one; one = one->next) {
        struct mount *mount = find_mount(node, group, one);
        found = found || (mount && is_system(mount->folder));
    }
    for (const struct lvm_node *one = found ? volumes->child : NULL; one; one = one->next) {
        struct mount *mount = find_mount(node, group, one);
        if (mount)
            mount->taken = true;
    }
    return found;
}

static void take_lock_type(struct import *import, const struct lvm_node *group,
                           struct lyd_node *entry)
{
    const char *type = lvm_value(group->child, "lock_type");
    if (lvm_has(group->child, "status", "CLUSTERED")) {
        import_left(import, group->place,
                    "%s: it is a group of clvmd; have lvmlockd share it by 'vgchange --lock-type "
                    "dlm %s' before the commit",
                    group->name, group->name);
        type = "dlm";
    }
    if (type && strcmp(type, "none") != 0)
        import_leaf(import, group->place, entry, "lock-type", type);
}

static void take_group(const struct node *node, const struct lvm_node *group)
{
    const struct lvm_node *disks = lvm_find(group->child, "physical_volumes");
    const struct lvm_node *volumes = lvm_find(group->child, "logical_volumes");
    if (has_system(node, group)) {
        import_same(node->import, group->place, "%s: it is left out, as the system runs from it",
                    group->name);
        return;
    }
    struct lyd_node *top =
        import_container(node->import, group->place, NULL, "noria-storage:storage");
    struct lyd_node *entry =
        import_entry(node->import, group->place, top, "volume-group", group->name, NULL);
    if (!entry)
        return;
    take_lock_type(node->import, group, entry);
    for (const struct lvm_node *disk = disks->child; disk; disk = disk->next) {
        const char *device = lvm_value(disk->child, "device");
        if (device)
            import_entry(node->import, disk->place, entry, "physical-volume", device, NULL);
    }
    for (const struct lvm_node *one = volumes ? volumes->child : NULL; one; one = one->next)
        if (one->is_section && is_visible(volumes->child, one))
            take_volume(node, group, one, entry);
}

/* Import all volume groups in a parsed metadata file. Return whether there were any. */
static bool take_groups(const struct node *node, const struct lvm_node *first)
{
    bool found = false;
    for (; first; first = first->next)
        if (first->is_section && lvm_find(first->child, "physical_volumes")) {
            take_group(node, first);
            found = true;
        }
    return found;
}

/* Finding and reading the input files. */

static int compare_names(const struct dirent **a, const struct dirent **b)
{
    return strcmp((*a)->d_name, (*b)->d_name);
}

/* Import all volume groups whose metadata LVM has saved in a folder. */
static void take_folder(const struct node *node, const char *folder)
{
    struct dirent **names = NULL;
    const struct place place = {import_file(node->import, folder), 1};
    const int count = scandir(folder, &names, NULL, compare_names);
    bool found = false;
    for (int i = 0; i < count; i++) {
        AUTO_FREE char *path = xformat("%s/%s", folder, names[i]->d_name);
        AUTO_FREE char *text =
            *names[i]->d_name == '.' ? NULL : input_read(node->import, place, path);
        struct lvm_node *first = text ? lvm_read(node->import, text, path) : NULL;
        found = take_groups(node, first) || found;
        lvm_free(first);
        free(names[i]);
    }
    free(names);
    if (!found)
        import_left(node->import, place,
                    "there are no metadata of volume groups here; 'vgcfgbackup' saves them, and "
                    "'noriad --adopt' asks LVM itself");
}

/*
 * Store the parsed lvm.conf in `node`, which takes ownership of it. Warn if the file selects clvmd
 * for locking.
 */
static void take_conf(struct node *node, struct lvm_node *conf)
{
    node->conf = conf;
    const char *type = lvm_value(node->conf, "global/locking_type");
    if (type && !strcmp(type, "3"))
        import_left(node->import, lvm_find(node->conf, "global/locking_type")->place,
                    "locking_type 3: clvmd no longer exists; set use_lvmlockd = 1 instead");
}

/*
 * Read an optional file that accompanies the imported file. Return its text, which the caller
 * frees, or NULL if there is none.
 */
static char *read_beside(const struct node *node, const char *path)
{
    const struct place place = {import_file(node->import, path), 1};
    return node->import->alone || access(path, F_OK) ? NULL : input_read(node->import, place, path);
}

static void end(struct node *node)
{
    report_skipped_mounts(node);
    for (size_t i = 0; i < node->count; i++) {
        free(node->mounts[i].device);
        free(node->mounts[i].folder);
        free(node->mounts[i].type);
        free(node->mounts[i].options);
    }
    free(node->mounts);
    lvm_free(node->conf);
}

/* Return the folder of a file, with a trailing slash. The caller frees it. */
static char *folder_of(const char *file)
{
    const char *slash = strrchr(file, '/');
    return xformat("%.*s", slash ? (int)(slash - file) + 1 : 0, file);
}

void import_lvm(struct import *import, const char *text, const char *file)
{
    struct node node = {.import = import};
    struct lvm_node *first = lvm_read(import, text, file);
    AUTO_FREE char *folder = folder_of(file), *backup = xformat("%sbackup", folder);
    const bool is_copy = lvm_find(first, "contents");
    AUTO_FREE char *fstab = xformat("%s%s", folder, is_copy ? "../../fstab" : "../fstab");
    AUTO_FREE char *mounts = read_beside(&node, fstab);
    if (mounts)
        read_mounts(&node, mounts, fstab);
    if (is_copy) {
        take_groups(&node, first);
        for (size_t i = 0; i < node.count; i++)
            /*
             * Mark every mount as handled. Only one volume group is being imported, so the mounts
             * of other groups must not be reported as skipped.
             */
            node.mounts[i].taken = true;
    } else {
        take_conf(&node, first);
        first = NULL;
        if (!import->alone)
            take_folder(&node, backup);
    }
    lvm_free(first);
    end(&node);
}

void import_fstab(struct import *import, const char *text, const char *file)
{
    struct node node = {.import = import};
    AUTO_FREE char *folder = folder_of(file), *path = xformat("%slvm/lvm.conf", folder);
    AUTO_FREE char *backup = xformat("%slvm/backup", folder), *conf = read_beside(&node, path);
    read_mounts(&node, text, file);
    if (conf)
        take_conf(&node, lvm_read(import, conf, path));
    if (!import->alone)
        take_folder(&node, backup);
    end(&node);
}
