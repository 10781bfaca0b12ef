#include "backends/storage/sharing.h"

#include "agent/datastore/lookup.h"
#include "backends/storage/storage.h"

static bool has_locks(const struct entry *group)
{
    return leaf_is(group->node, "lock-type", "dlm") || leaf_is(group->node, "lock-type", "sanlock");
}

static bool is_destroyed(const struct lyd_node *removed)
{
    return leaf_is(removed, "when-removed", "destroy-data");
}

/*
 * Return whether a change gives new permission to overwrite data: in some instance of `list`,
 * `leaf` has a value that it did not have before.
 */
static bool overwrites(const struct lyd_node *before, const struct lyd_node *after,
                       const char *list, const char *leaf)
{
    CHILDREN(after, list, instance) {
        const char *word = leaf_value(instance, leaf);
        struct lyd_node *former = NULL;
        if (word && before)
            lyd_find_sibling_first(lyd_child(before), instance, &former);
        if (word && !(former && leaf_is(former, leaf, word)))
            return true;
    }
    return false;
}

static bool destroys(const struct change *change)
{
    const struct lyd_node *before = change->before ? change->before->node : NULL,
                          *after = change->after ? change->after->node : NULL;
    if (!after)
        return is_destroyed(before);
    CHILDREN(before, "logical-volume", volume)
        if (is_destroyed(volume) &&
            !lookup_child(after, "logical-volume", leaf_value(volume, "name")))
            return true;
    return overwrites(before, after, "physical-volume", "overwrite") ||
           overwrites(before, after, "logical-volume", "file-system/overwrite");
}

#define SHARING_STORAGE (1U << 2)

const struct sharing_rule storage_sharing[] = {
    {.path = STORAGE_TOP, .common = SHARING_STORAGE},
    {.path = STORAGE_GROUP,
     .is_shared = has_locks,
     .common = SHARING_STORAGE,
     .destroys = destroys},
    {.path = NULL},
};
