/*
 * What the agent knows of configured resources beside the kernel's table.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/volume/volume.h"
#include "base/array.h"

/* So many removed resources are remembered. */
#define RETIRED_MOST 256

struct volume_item *volume_item_find(const struct volume *volume, const char *name)
{
    for (size_t i = 0; i < volume->item_count; i++)
        if (!strcmp(volume->items[i].name, name))
            return &volume->items[i];
    return NULL;
}

static void free_item(struct volume_item *item)
{
    for (size_t i = 0; i < VOLUME_FAULTS; i++)
        free(item->faults[i]);
    duty_free(item->duty);
    free(item->checks);
    free(item->disks);
}

struct volume_item *volume_item_add(struct volume *volume, const char *name)
{
    struct volume_item *item = volume_item_find(volume, name);
    struct duty *duty = item ? NULL : duty_open(volume->folder, name, &volume->ending);
    if (!duty)
        return item;
    uv_mutex_lock(&volume->lock);
    if (array_grow(&volume->items, volume->item_count, &volume->item_room, sizeof(*item))) {
        item = &volume->items[volume->item_count++];
        *item = (struct volume_item){.duty = duty};
        snprintf(item->name, sizeof(item->name), "%s", name);
    }
    uv_mutex_unlock(&volume->lock);
    if (!item)
        duty_free(duty);
    return item;
}

static void forget_retired(struct volume *volume, struct volume_item *item)
{
    free_item(item);
    memmove(item, item + 1,
            (size_t)(&volume->retired[--volume->retired_count] - item) * sizeof(*item));
}

/* Move the stored members, and leave the other ones. */
static void move_facts(struct volume_item *to, struct volume_item *from)
{
    to->known = from->known;
    to->ahead = from->ahead;
    to->stranger = from->stranger;
    to->disks = from->disks;
    to->disk_count = from->disk_count;
    to->disk_room = from->disk_room;
    from->disks = NULL;
}

void volume_item_drop(struct volume *volume, struct volume_item *item)
{
    if (volume->retired_count == RETIRED_MOST)
        forget_retired(volume, volume->retired);
    if (array_grow(&volume->retired, volume->retired_count, &volume->retired_room, sizeof(*item))) {
        struct volume_item *retired = &volume->retired[volume->retired_count++];
        *retired = (struct volume_item){0};
        memcpy(retired->name, item->name, sizeof(item->name));
        move_facts(retired, item);
    }
    uv_mutex_lock(&volume->lock);
    free_item(item);
    memmove(item, item + 1, (size_t)(&volume->items[--volume->item_count] - item) * sizeof(*item));
    uv_mutex_unlock(&volume->lock);
    state_file_changed(volume->facts);
}

static bool configure(struct volume *volume, const struct lyd_node *node, bool goes_back)
{
    struct volume_item *item = volume_item_add(volume, leaf_value(node, "name"));
    if (!item)
        return false;
    for (size_t i = 0; !item->configured && i < volume->retired_count; i++) {
        if (strcmp(volume->retired[i].name, item->name) != 0)
            continue;
        if (goes_back && !item->disks)
            move_facts(item, &volume->retired[i]);
        forget_retired(volume, &volume->retired[i]);
        break;
    }
    uv_mutex_lock(&volume->lock);
    if (!item->configured && volume->orders) /* it may be back, as a change was reverted */
        orders_read(volume->orders, item->name, &item->order);
    item->configured = true;
    uv_mutex_unlock(&volume->lock);
    volume_alarms_forget_volumes(volume, item, node);
    return volume_disks_set(item, node);
}

bool volume_items_set(struct volume *volume, bool goes_back)
{
    const struct entry_list list =
        lookup_list(volume->backend->schema, volume->running, VOLUME_RESOURCE);
    bool whole = true;
    for (size_t i = 0; i < list.count; i++)
        whole = configure(volume, list.entries[i]->node, goes_back) && whole;
    for (size_t i = 0; i < volume->item_count; i++) {
        struct volume_item *item = &volume->items[i];
        if (!item->configured || volume_node_of(volume, item->name))
            continue;
        item->configured = false;
        volume_alarms_forget(volume, item->name);
        volume_currency_follow(volume, item, NULL);
    }
    return whole;
}

void volume_item_blame(struct volume *volume, struct volume_item *item, enum volume_fault kind,
                       const char *fault)
{
    const char *former = item->faults[kind];
    if (former && fault ? !strcmp(former, fault) : former == fault)
        return;
    if (fault)
        log_warning(AREA_VOLUME, "%s: %s", item->name, fault);
    uv_mutex_lock(&volume->lock);
    free(item->faults[kind]);
    item->faults[kind] = fault ? strdup(fault) : NULL;
    item->fault = NULL;
    for (size_t i = 0; !item->fault && i < VOLUME_FAULTS; i++)
        item->fault = item->faults[i];
    uv_mutex_unlock(&volume->lock);
}

void volume_items_free(struct volume *volume)
{
    for (size_t i = 0; i < volume->item_count; i++)
        free_item(&volume->items[i]);
    for (size_t i = 0; i < volume->retired_count; i++)
        free_item(&volume->retired[i]);
    free(volume->items);
    free(volume->retired);
}

const struct lyd_node *volume_node_of(const struct volume *volume, const char *name)
{
    return lookup_node(volume->backend->schema, volume->running, VOLUME_RESOURCE, name);
}

/* Whether a resource has a minor, or an address of this node such as "ipv4:10.0.0.1:7788". */
static bool has_object(const struct volume *volume, const struct lyd_node *resource,
                       const char *object)
{
    const struct lyd_node *child;
    const char *port = strrchr(object, ':');
    LY_LIST_FOR(lyd_child(resource), child)
    {
        const char *minor = strcmp(LYD_NAME(child), "volume") ? NULL : leaf_value(child, "minor");
        if (minor && !strcmp(minor, object))
            return true;
        if (port && !strcmp(LYD_NAME(child), "node") &&
            !strcmp(leaf_value(child, "name"), volume->node) &&
            !strcmp(leaf_value(child, "port"), port + 1) &&
            strstr(object, leaf_value(child, "address")))
            return true;
    }
    return false;
}

const char *volume_name_of(void *arg, const char *object)
{
    const struct volume *volume = arg;
    for (size_t i = 0; i < volume->item_count; i++) {
        const char *name = volume->items[i].name;
        const struct lyd_node *node = volume_node_of(volume, name);
        if (node && has_object(volume, node, object))
            return name;
    }
    return object;
}

const char *volume_peer_name(const struct lyd_node *resource, const char *own, const char *name)
{
    const struct lyd_node *node;
    if (strcmp(name, "peer") != 0) /* DRBD 8.4 has no name for its one peer */
        return name;
    LY_LIST_FOR(lyd_child(resource), node)
    {
        if (!strcmp(LYD_NAME(node), "node") && strcmp(leaf_value(node, "name"), own) != 0)
            return leaf_value(node, "name");
    }
    return name;
}
