/*
 * Import the volumes of drbd.conf(5). A node inherits a volume's settings from the resource, unless
 * it overrides them.
 */
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/string_match.h"
#include "importer/drbd/drbd.h"

/* The kernel's limit on the length of a disk's path. */
enum { DISK_MAX_LENGTH = 127 };

/*
 * Return the index of the volume with this number in the sorted list, or the index at which to
 * insert it.
 */
static size_t place_of(const struct drbd_volumes *volumes, unsigned long number)
{
    size_t low = 0, high = volumes->count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (volumes->list[middle].number < number)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static const struct drbd_volume *find(const struct drbd_volumes *volumes, unsigned long number)
{
    size_t at = place_of(volumes, number);
    return at < volumes->count && volumes->list[at].number == number ? &volumes->list[at] : NULL;
}

struct drbd_volume *drbd_volume(struct drbd_volumes *volumes, struct place place,
                                unsigned long number)
{
    size_t at = place_of(volumes, number);
    if (at < volumes->count && volumes->list[at].number == number)
        return &volumes->list[at];
    array_grow(&volumes->list, volumes->count, &volumes->room, sizeof(*volumes->list));
    memmove(volumes->list + at + 1, volumes->list + at,
            (volumes->count++ - at) * sizeof(*volumes->list));
    volumes->list[at] = (struct drbd_volume){.number = number, .place = place};
    return &volumes->list[at];
}

/*
 * Read a statement of the form "device /dev/drbd7;", "device minor 7;" or "device /dev/drbd_data
 * minor 7;".
 */
static void take_device(struct drbd_resource *resource, struct drbd_volume *volume,
                        const struct drbd_statement *statement)
{
    size_t count = statement->count;
    const char *name = count > 1 && strcmp(statement->words[1], "minor") ? statement->words[1] : "";
    const char *digits = strstr(name, "drbd");
    bool named = count > 3 || (count == 3 && !*name);
    volume->minor = named && !strcmp(statement->words[count - 2], "minor")
                        ? statement->words[count - 1]
                    : digits ? digits + strlen("drbd")
                             : "";
    if (!*volume->minor || volume->minor[strspn(volume->minor, "0123456789")])
        drbd_leave(resource, statement->place,
                   "device: it must be /dev/drbd and a number, or have 'minor' and a number");
    else if (digits && isdigit((unsigned char)digits[4]) &&
             strtoul(digits + 4, NULL, 10) != strtoul(volume->minor, NULL, 10))
        drbd_leave(resource, statement->place, "device %s: its minor cannot be %s", name,
                   volume->minor);
    else if (digits && digits[4] == '_')
        import_left(resource->import, statement->place,
                    "device %s: programs find it as /dev/drbd%s; Noria makes no other name", name,
                    volume->minor);
}

/*
 * Read a statement of the form "meta-disk internal;", "meta-disk /dev/sdb1;" or "meta-disk
 * /dev/sdb1 [0];".
 */
static void take_meta_disk(struct drbd_resource *resource, struct drbd_volume *volume,
                           const struct drbd_statement *statement)
{
    size_t count = statement->count;
    bool index = count == 5 && !strcmp(statement->words[2], "[") &&
                 !strcmp(statement->words[4], "]") && drbd_is(statement, "meta-disk");
    if (count != 2 && !index) {
        drbd_leave(resource, statement->place,
                   "%s: it must be 'internal', or a device and perhaps its index in brackets",
                   statement->words[0]);
        return;
    }
    volume->meta_disk = statement->words[1];
    volume->index = index ? statement->words[3] : NULL;
}

static void take_disk(struct drbd_resource *resource, struct drbd_volume *volume,
                      const struct drbd_statement *statement)
{
    if (statement->count == 2)
        volume->disk = statement->words[1];
    else
        drbd_leave(resource, statement->place,
                   "disk: it must be one device; put a name with other characters than letters, "
                   "digits and /._- in quotes");
}

bool drbd_take_volume(struct drbd_resource *resource, struct drbd_volume *volume,
                      const struct drbd_statement *statement)
{
    if (drbd_is(statement, "device"))
        take_device(resource, volume, statement);
    else if (drbd_is(statement, "meta-disk") || drbd_is(statement, "flexible-meta-disk"))
        take_meta_disk(resource, volume, statement);
    else if (drbd_is(statement, "disk") && statement->block)
        volume->options = statement;
    else if (drbd_is(statement, "disk"))
        take_disk(resource, volume, statement);
    else
        return false;
    return true;
}

/*
 * Return a volume's effective settings on a node. The node's settings take precedence, and the
 * resource's settings are the defaults.
 */
static struct drbd_volume effective(const struct drbd_resource *resource,
                                    const struct drbd_node *node, unsigned long number)
{
    struct drbd_volume volume = {.number = number};
    const struct drbd_volumes *both[] = {&node->volumes, &resource->volumes};
    for (size_t i = 0; i < 2; i++) {
        const struct drbd_volume *one = find(both[i], number);
        if (!one)
            continue;
        if (!volume.place.line)
            volume.place = one->place;
        if (!volume.minor)
            volume.minor = one->minor;
        if (!volume.disk)
            volume.disk = one->disk;
        if (!volume.meta_disk) {
            volume.meta_disk = one->meta_disk;
            volume.index = one->index;
        }
    }
    if (volume.disk && !strcmp(volume.disk, "none"))
        volume.disk = volume.meta_disk = volume.index = NULL;
    return volume;
}

/*
 * Set an essential leaf of a volume. If that fails, leave the whole resource out, since the volume
 * would otherwise use the wrong disks, or none.
 */
static void set_needed(struct drbd_resource *resource, const struct drbd_volume *volume,
                       struct lyd_node *node, const char *leaf, const char *value)
{
    if (value && strlen(value) > DISK_MAX_LENGTH)
        drbd_leave(resource, volume->place, "%s: DRBD takes at most %d characters", leaf,
                   DISK_MAX_LENGTH);
    else if (!resource->left && !import_leaf(resource->import, volume->place, node, leaf, value))
        drbd_leave(resource, volume->place, "volume %lu lacks its %s", volume->number, leaf);
}

static void set_disk(struct drbd_resource *resource, const struct drbd_volume *volume,
                     struct lyd_node *node)
{
    set_needed(resource, volume, node, "disk", volume->disk);
    if (volume->meta_disk && strcmp(volume->meta_disk, "internal") != 0)
        set_needed(resource, volume, node, "meta-disk", volume->meta_disk);
    if (volume->index)
        set_needed(resource, volume, node, "meta-disk-index", volume->index);
}

/* Set a volume's disks: once if they are the same on all nodes, and otherwise for each node. */
static void set_disks(struct drbd_resource *resource, unsigned long number, struct lyd_node *entry)
{
    struct drbd_volume first = effective(resource, &resource->nodes[0], number);
    bool same = first.disk;
    for (size_t i = 1; i < resource->node_count; i++) {
        struct drbd_volume other = effective(resource, &resource->nodes[i], number);
        same = same && same_string(first.disk, other.disk) &&
               same_string(first.meta_disk, other.meta_disk) &&
               same_string(first.index, other.index);
    }
    if (same)
        set_disk(resource, &first, entry);
    for (size_t i = 0; i < resource->node_count && !same; i++) {
        struct drbd_volume volume = effective(resource, &resource->nodes[i], number);
        struct lyd_node *node = import_entry(resource->import, volume.place, entry, "on-node",
                                             resource->nodes[i].name, NULL);
        if (node && volume.disk)
            set_disk(resource, &volume, node);
        else if (node)
            import_leaf(resource->import, volume.place, node, "diskless", "true");
    }
}

/*
 * Check that every node has the volume, with a device and the same minor number. If not, leave the
 * resource out and return false.
 */
static bool is_whole(struct drbd_resource *resource, unsigned long number)
{
    struct drbd_volume first = effective(resource, &resource->nodes[0], number);
    for (size_t i = 0; i < resource->node_count && !resource->left; i++) {
        const struct drbd_node *node = &resource->nodes[i];
        struct drbd_volume volume = effective(resource, node, number);
        struct place place = volume.place.line ? volume.place : node->place;
        if (!volume.place.line)
            drbd_leave(resource, place, "volume %lu is not on %s", number, node->name);
        else if (!volume.minor)
            drbd_leave(resource, place, "volume %lu: it lacks its device on %s", number,
                       node->name);
        else if (strtoul(volume.minor, NULL, 10) != strtoul(first.minor, NULL, 10))
            drbd_leave(resource, place,
                       "device: minor %s on %s and %s on %s; Noria has one for all nodes",
                       first.minor, resource->nodes[0].name, volume.minor, node->name);
    }
    return !resource->left;
}

/* Return a list with the numbers of all volumes that the resource or any of its nodes defines. */
static struct drbd_volumes all_of(const struct drbd_resource *resource)
{
    struct drbd_volumes all = {0};
    for (size_t i = 0; i <= resource->node_count; i++) {
        const struct drbd_volumes *one = i ? &resource->nodes[i - 1].volumes : &resource->volumes;
        for (size_t k = 0; k < one->count; k++)
            drbd_volume(&all, one->list[k].place, one->list[k].number);
    }
    return all;
}

void drbd_check_volumes(struct drbd_resource *resource)
{
    struct drbd_volumes all = all_of(resource);
    if (!all.count)
        drbd_leave(resource, resource->statement->place, "it has no volume");
    for (size_t i = 0; i < all.count && is_whole(resource, all.list[i].number); i++)
        ;
    free(all.list);
}

static const struct drbd_statement *options_of(const struct drbd_volumes *volumes,
                                               unsigned long number)
{
    const struct drbd_volume *volume = find(volumes, number);
    return volume ? volume->options : NULL;
}

size_t drbd_each_disk(const struct drbd_resource *resource, drbd_disk_fn each, void *arg)
{
    struct drbd_volumes all = all_of(resource);
    for (size_t i = 0; i < all.count; i++)
        for (size_t k = 0; k < resource->node_count; k++) {
            const struct drbd_node *node = &resource->nodes[k];
            unsigned long number = all.list[i].number;
            if (effective(resource, node, number).disk)
                each(arg, options_of(&node->volumes, number),
                     options_of(&resource->volumes, number));
        }
    free(all.list);
    return all.count;
}

void drbd_make_volumes(struct drbd_resource *resource, struct lyd_node *node)
{
    struct drbd_volumes all = all_of(resource);
    for (size_t i = 0; i < all.count; i++) {
        struct drbd_volume first = effective(resource, &resource->nodes[0], all.list[i].number);
        char number[24];
        snprintf(number, sizeof(number), "%lu", first.number);
        struct lyd_node *entry =
            import_entry(resource->import, first.place, node, "volume", number, NULL);
        if (!entry)
            continue;
        set_needed(resource, &first, entry, "minor", first.minor);
        set_disks(resource, first.number, entry);
    }
    free(all.list);
}
