/*
 * Slices.
 */
#include "backends/vrrp/model/slice.h"

#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/vrrp/model/configured.h"
#include "base/array.h"

static int compare(const void *a, const void *b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

bool vrrp_slice_has(const struct vrrp_slice *slice, const char *instance)
{
    return bsearch(&instance, slice->names, slice->count, sizeof(*slice->names), compare) != NULL;
}

void vrrp_slice_clear(struct vrrp_slice *slice)
{
    free(slice->names);
    *slice = (struct vrrp_slice){0};
}

/* A name may be in it twice. */
static bool add(struct vrrp_slice *slice, const char *name)
{
    if (!array_grow(&slice->names, slice->count, &slice->room, sizeof(*slice->names)))
        return false;
    slice->names[slice->count++] = name;
    return true;
}

static void sort(struct vrrp_slice *slice)
{
    qsort(slice->names, slice->count, sizeof(*slice->names), compare);
}

/* Add all members of the sync groups that have a member in the sorted slice. */
static bool add_groups(struct vrrp_slice *slice, const struct schema *schema,
                       const struct snapshot *snapshot)
{
    const size_t sorted = slice->count;
    EACH_ENTRY(schema, snapshot, VRRP_GROUP, entry) {
        const struct vrrp_slice before = {.names = slice->names, .count = sorted};
        bool touched = false;
        CHILDREN(entry->node, "member", member)
            touched |= vrrp_slice_has(&before, lyd_get_value(member));
        CHILDREN(entry->node, "member", member)
            if (touched && !add(slice, lyd_get_value(member)))
                return false;
    }
    return true;
}

static bool has_own_interface(const struct lyd_node *instance)
{
    const struct lyd_node *child;
    LY_LIST_FOR(lyd_child(instance), child)
    {
        const char *name = child->schema ? child->schema->name : "";
        if (!strcmp(name, "virtual-mac") || !strcmp(name, "ipvlan") ||
            (lyd_child(child) && leaf_value(child, "own-mac") && leaf_flag(child, "own-mac")))
            return true;
    }
    return false;
}

static bool add_with_own_interface(struct vrrp_slice *slice, const struct schema *schema,
                                   const struct snapshot *snapshot)
{
    const struct entry_list list = lookup_list(schema, snapshot, VRRP_INSTANCE);
    bool added = true;
    for (size_t i = 0; i < list.count && added; i++)
        if (has_own_interface(list.entries[i]->node))
            added = add(slice, leaf_value(list.entries[i]->node, "name"));
    return added;
}

bool vrrp_slice_of(const struct schema *schema, const struct change_set *changes,
                   struct vrrp_slice *slice)
{
    *slice = (struct vrrp_slice){0};
    bool found = true, interfaces = false;
    for (size_t i = 0; i < changes->count && found; i++) {
        const struct change *change = &changes->changes[i];
        const struct entry *entry = change->after ? change->after : change->before;
        const char *path = entry->unit->path;
        if (strncmp(path, VRRP_TOP, strlen(VRRP_TOP)) != 0)
            continue; /* another's */
        found = !strcmp(path, VRRP_INSTANCE);
        if (found && change->after) {
            found = add(slice, leaf_value(entry->node, "name"));
            interfaces |= has_own_interface(entry->node);
        }
    }
    found = found && slice->count &&
            (!interfaces || add_with_own_interface(slice, schema, changes->after));
    if (found) {
        sort(slice);
        found = add_groups(slice, schema, changes->after);
        sort(slice);
    }
    if (!found)
        vrrp_slice_clear(slice);
    return found;
}
