#include "backends/volume/model/claims.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/volume/model/names.h"
#include "backends/volume/model/resource_file.h"
#include "base/array.h"
#include "base/mount_line.h"

/*
 * A record that a DRBD resource or volume uses something that cannot be shared, such as a disk or a
 * port.
 */
struct claim {
    char what[300]; /* The key for comparisons, such as "disk /dev/sdb". */
    const struct lyd_node *resource, *volume;
};

struct claims {
    struct claim *list;
    size_t count, room;
};

/* Record a claim, whose key is formatted as by printf(3). */
__attribute__((format(printf, 4, 5))) static void add(struct claims *claims,
                                                      const struct lyd_node *resource,
                                                      const struct lyd_node *volume,
                                                      const char *format, ...)
{
    struct claim claim = {.resource = resource, .volume = volume};
    va_list values;

    va_start(values, format);
    vsnprintf(claim.what, sizeof(claim.what), format, values);
    va_end(values);
    ARRAY_APPEND(claims->list, claims->count, claims->room, claim);
}

/*
 * Record the use of a device by its resolved path, since a device may have several names, as in
 * /dev/disk.
 */
static void claim_device(struct claims *claims, const struct lyd_node *resource,
                         const struct lyd_node *volume, const char *device, const char *index)
{
    char resolved[PATH_MAX];
    mount_point_resolve(device, resolved);
    add(claims, resource, volume, index ? "metadata on %.270s [%.3s]" : "disk %.270s", resolved,
        index);
}

static void claim_volume(struct claims *claims, const struct lyd_node *resource,
                         const struct lyd_node *volume, const char *node)
{
    const char *disk = volume_on_node(volume, node, "disk");
    const char *meta = volume_meta_disk(volume, node);
    const char *point = leaf_value(volume, "file-system/mount-point");
    char resolved[PATH_MAX];

    add(claims, resource, volume, "minor %s", leaf_value(volume, "minor"));
    if (point) {
        mount_point_resolve(point, resolved);
        add(claims, resource, volume, "mount point %.280s", resolved);
    }
    if (disk)
        claim_device(claims, resource, volume, disk, NULL);
    if (disk && meta)
        claim_device(claims, resource, volume, meta,
                     volume_on_node(volume, node, "meta-disk-index"));
}

static enum outcome claim_resource(struct claims *claims, const struct lyd_node *resource,
                                   const char *name, struct error *err)
{
    const struct lyd_node *node = lookup_child(resource, "node", name);
    if (!node) {
        AUTO_FREE char *path = lyd_path(resource, LYD_PATH_STD, NULL, 0);
        return refuse(
            err, TAG_INVALID_VALUE, path,
            "This node, %s, is not in the list node. Add it, with the name that 'uname -n' says.",
            name);
    }
    add(claims, resource, NULL, "address %s port %s", leaf_value(node, "address"),
        leaf_value(node, "port"));
    CHILDREN(resource, "service", service)
        if (leaf_value(service, "unit"))
            add(claims, resource, service, "unit %s", leaf_value(service, "unit"));
    CHILDREN(resource, "volume", volume)
        claim_volume(claims, resource, volume, name);
    return DONE;
}

static int compare(const void *a, const void *b)
{
    return strcmp(((const struct claim *)a)->what, ((const struct claim *)b)->what);
}

static enum outcome refuse_conflict(const struct claim *first, const struct claim *second,
                                    struct error *err)
{
    const struct lyd_node *node = second->volume ? second->volume : second->resource;
    AUTO_FREE char *path = lyd_path(node, LYD_PATH_STD, NULL, 0);
    return refuse(
        err, TAG_INVALID_VALUE, path, "The resources %s and %s both have the %s. Change one.",
        leaf_value(first->resource, "name"), leaf_value(second->resource, "name"), first->what);
}

enum outcome volume_claims_check(const struct schema *schema, const struct snapshot *running,
                                 const char *node, struct error *err)
{
    const struct entry_list list = lookup_list(schema, running, VOLUME_RESOURCE);
    struct claims claims = {0};
    enum outcome outcome = DONE;
    for (size_t i = 0; i < list.count && outcome == DONE; i++)
        outcome = claim_resource(&claims, list.entries[i]->node, node, err);
    if (outcome == DONE && claims.count)
        qsort(claims.list, claims.count, sizeof(*claims.list), compare);
    for (size_t i = 1; i < claims.count && outcome == DONE; i++)
        if (!compare(&claims.list[i - 1], &claims.list[i]))
            outcome = refuse_conflict(&claims.list[i - 1], &claims.list[i], err);
    free(claims.list);
    return outcome;
}
