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
static void add(struct vrrp_slice *slice, const char *name)
{
    ARRAY_APPEND(slice->names, slice->count, slice->room, name);
}

static void sort(struct vrrp_slice *slice)
{
    qsort(slice->names, slice->count, sizeof(*slice->names), compare);
}

/* Add all members of the sync groups that have a member in the sorted slice. */
static void add_groups(struct vrrp_slice *slice, const struct schema *schema,
                       const struct snapshot *snapshot)
{
    const size_t sorted = slice->count;
    EACH_ENTRY(schema, snapshot, VRRP_GROUP, entry) {
        const struct vrrp_slice before = {.names = slice->names, .count = sorted};
        bool touched = false;
        CHILDREN(entry->node, "member", member)
            touched |= vrrp_slice_has(&before, lyd_get_value(member));
        CHILDREN(entry->node, "member", member)
            if (touched)
                add(slice, lyd_get_value(member));
    }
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

static void add_with_own_interface(struct vrrp_slice *slice, const struct schema *schema,
                                   const struct snapshot *snapshot)
{
    EACH_ENTRY(schema, snapshot, VRRP_INSTANCE, entry)
        if (has_own_interface(entry->node))
            add(slice, leaf_value(entry->node, "name"));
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
            add(slice, leaf_value(entry->node, "name"));
            interfaces |= has_own_interface(entry->node);
        }
    }
    if (!found || !slice->count) {
        vrrp_slice_clear(slice);
        return false;
    }
    if (interfaces)
        add_with_own_interface(slice, schema, changes->after);
    sort(slice);
    add_groups(slice, schema, changes->after);
    sort(slice);
    return true;
}
