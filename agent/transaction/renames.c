#include "agent/transaction/renames.h"

#include <stdlib.h>
#include <string.h>

#include "agent/event/alarms.h"
#include "agent/transaction/internal.h"
#include "base/array.h"
#include "base/hash_table.h"
#include "base/log.h"
#include "base/text.h"

static const struct rename_identity identities[] = {IDENTITIES};

/* A list entry that a commit deletes, and that might be the old half of a rename. */
struct deleted {
    struct hash_link link;
    char *identity; /* Owned. */
    struct change *change;
};

bool change_is_rename(const struct change *change)
{
    return change->before && change->after && strcmp(change->before->key, change->after->key) != 0;
}

static const char *name_of(const struct entry *entry)
{
    return leaf_value(entry->node, "name");
}

const char *renames_instance_name(const struct change_set *joined, const char *name)
{
    for (size_t i = 0; i < joined->count; i++) {
        const struct change *change = &joined->changes[i];
        if (change_is_rename(change) && !strcmp(change->unit->path, RENAMES_INSTANCE) &&
            !strcmp(name_of(change->before), name))
            return name_of(change->after);
    }
    return name;
}

/*
 * Append the values of a node and its descendants to `text`, the string that identifies an object
 * regardless of its name. A leaf-list here holds the VRRP instances of a sync group. Their new
 * names are used, because the same commit may rename the instances too.
 */
static void add_values(struct text *text, const struct lyd_node *node,
                       const struct change_set *joined)
{
    if (node->schema->nodetype == LYS_LEAFLIST)
        text_add_string(text, renames_instance_name(joined, lyd_get_value(node)));
    else if (node->schema->nodetype == LYS_LEAF)
        text_add_string(text, lyd_get_value(node));
    for (const struct lyd_node *child = lyd_child_no_keys(node); child; child = child->next)
        add_values(text, child, joined);
    text_add_string(text, " ");
}

static int compare_texts(const void *a, const void *b)
{
    return strcmp(*(char *const *)a, *(char *const *)b);
}

/*
 * Build the string that identifies a configured object regardless of its name, such as by address,
 * port and protocol. The values are sorted, because the sequence of `member` nodes is irrelevant.
 * @return A string that the caller frees.
 */
static char *identity_of(const struct rename_identity *identity, const struct entry *entry,
                         const struct change_set *joined)
{
    struct text whole = {0};
    char **parts = NULL;
    size_t count = 0, room = 0;
    for (const char *const *name = identity->children; *name; name++)
        CHILDREN(entry->node, *name, child) {
            struct text part = {0};
            text_add_string(&part, *name);
            add_values(&part, child, joined);
            ARRAY_APPEND(parts, count, room, text_take(&part));
        }
    if (count)
        qsort(parts, count, sizeof(*parts), compare_texts);
    for (size_t i = 0; i < count; i++) {
        text_add_string(&whole, parts[i]);
        free(parts[i]);
    }
    free(parts);
    return text_take(&whole);
}

/*
 * Pair each deleted list entry with a created entry that describes the same object (identity_of()).
 * The change that creates the entry becomes the rename, and the change that deletes it is left
 * empty.
 */
static void pair(const struct rename_identity *identity, struct change_set *joined,
                 struct change *changes, size_t count)
{
    struct hash_table table = {0};
    struct deleted *deleted = xcalloc(count, sizeof(*deleted));
    for (size_t i = 0; i < count; i++) {
        if (changes[i].after || !changes[i].before)
            continue;
        deleted[i].change = &changes[i];
        deleted[i].identity = identity_of(identity, changes[i].before, joined);
        if (!hash_table_find_text(&table, deleted[i].identity))
            hash_table_add_text(&table, &deleted[i].link, deleted[i].identity);
    }
    for (size_t i = 0; i < count && table.count; i++) {
        if (changes[i].before || !changes[i].after)
            continue;
        AUTO_FREE char *text = identity_of(identity, changes[i].after, joined);
        struct deleted *former = hash_table_find_text(&table, text);
        if (!former)
            continue;
        changes[i].before = former->change->before;
        former->change->before = NULL;
        hash_table_remove(&table, &former->link);
    }
    hash_table_clear(&table);
    for (size_t i = 0; i < count; i++)
        free(deleted[i].identity);
    free(deleted);
}

/*
 * Detect the renames among the changes of one YANG list, which begin at index `first`.
 * @return The number of that list's changes.
 */
static size_t join_unit(struct change_set *joined, size_t first)
{
    struct change *changes = &joined->changes[first];
    bool deletes = false, creates = false;
    size_t count = 0;
    for (; first + count < joined->count && changes[count].unit == changes->unit; count++) {
        deletes |= !changes[count].after;
        creates |= !changes[count].before;
    }
    for (size_t i = 0; deletes && creates && i < COUNT(identities); i++)
        if (!strcmp(identities[i].unit, changes->unit->path))
            pair(&identities[i], joined, changes, count);
    return count;
}

void renames_join(const struct change_set *changes, struct change_set *joined)
{
    *joined = (struct change_set){.before = changes->before, .after = changes->after};
    joined->changes = xmemdup(changes->changes, changes->count * sizeof(*joined->changes));
    joined->count = changes->count;
    for (size_t first = 0; first < joined->count;)
        first += join_unit(joined, first);
    size_t kept = 0;
    for (size_t i = 0; i < joined->count; i++)
        if (joined->changes[i].before || joined->changes[i].after)
            joined->changes[kept++] = joined->changes[i];
    joined->count = kept;
}

/* Subscribers to renames. */

void renames_follow(struct transactions *queue, struct rename_follower *follower)
{
    follower->next = queue->rename_followers;
    queue->rename_followers = follower;
}

void renames_unfollow(struct transactions *queue, struct rename_follower *follower)
{
    struct rename_follower **at = &queue->rename_followers;
    while (*at && *at != follower)
        at = &(*at)->next;
    if (*at)
        *at = follower->next;
}

static void rename_alarms(struct agent *agent, const struct entry *from, const struct entry *to)
{
    AUTO_FREE char *old_path = allocated(lyd_path(from->node, LYD_PATH_STD, NULL, 0));
    AUTO_FREE char *new_path = allocated(lyd_path(to->node, LYD_PATH_STD, NULL, 0));
    alarms_rename(agent, old_path, new_path, name_of(to));
}

void renames_tell(struct transactions *queue, const struct change_set *joined,
                  enum rename_phase phase)
{
    for (size_t i = 0; i < joined->count; i++) {
        const struct change *change = &joined->changes[i];
        if (!change_is_rename(change))
            continue;
        const struct rename rename = {change->unit, name_of(change->before), name_of(change->after),
                                      phase};
        if (phase == RENAME_APPLIES)
            rename_alarms(queue->agent, change->before, change->after);
        else if (phase == RENAME_REVERTS)
            rename_alarms(queue->agent, change->after, change->before);
        else if (phase == RENAME_STORED)
            log_notice(AREA_COMMIT, "%s %s is renamed to %s", change->unit->list->name, rename.from,
                       rename.to);
        for (struct rename_follower *one = queue->rename_followers; one; one = one->next)
            one->told(one->arg, &rename);
    }
}
