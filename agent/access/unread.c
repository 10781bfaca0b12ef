/*
 * Keeps what a user cannot read through that user's replacement of the configuration.
 */
#include <string.h>

#include "agent/access/access.h"
#include "agent/datastore/edit.h"
#include "base/cleanup_tree.h"

/* One node of the configuration, in its four versions. Only `before` is never NULL. */
struct versions {
    const struct lyd_node *before; /* as it is stored */
    const struct lyd_node *seen;   /* as the user can read it */
    const struct lyd_node *stated; /* in the edit */
    struct lyd_node *after;        /* in a private copy of the edit's result */
};

static bool is_removal(const struct lyd_node *stated)
{
    const enum edit_operation operation =
        stated ? edit_operation_of(stated, EDIT_MERGE) : EDIT_NONE;
    return operation == EDIT_DELETE || operation == EDIT_REMOVE;
}

/* Find a node among the children of an edit's node. A deleted leaf may be an opaque node. */
static const struct lyd_node *find_stated(const struct lyd_node *node,
                                          const struct lyd_node *parent)
{
    if (node->schema->nodetype != LYS_LEAF)
        return edit_twin(node, parent);
    const struct lyd_node *child = lyd_child(parent);
    while (child && strcmp(LYD_NAME(child), node->schema->name) != 0)
        child = child->next;
    return child;
}

/*
 * Copy a node into `parent`. An entry of a user-ordered list gets its former place.
 * @param previous The copy's predecessor, or NULL.
 * @return The copy, or NULL if out of memory.
 */
static struct lyd_node *put_back(const struct lyd_node *node, uint32_t options,
                                 struct lyd_node *parent, struct lyd_node *previous)
{
    struct lyd_node *copy, *first = (struct lyd_node *)child_node(parent, LYD_NAME(node));
    if (lyd_dup_single(node, NULL, options, &copy))
        return NULL;
    edit_drop_defaults(copy);
    const LY_ERR failure =
        !first || !lysc_is_userordered(node->schema)   ? lyd_insert_child(parent, copy)
        : previous && previous->schema == node->schema ? lyd_insert_after(previous, copy)
                                                       : lyd_insert_before(first, copy);
    if (!failure)
        return copy;
    lyd_free_tree(copy);
    return NULL;
}

/* Move an entry to the end of its list. Return false if out of memory; the entry is freed then. */
static bool move_to_end(struct lyd_node *entry, struct lyd_node *parent)
{
    lyd_unlink_tree(entry);
    if (!lyd_insert_child(parent, entry))
        return true;
    lyd_free_tree(entry);
    return false;
}

/*
 * Put the unread descendants of a node back. A container without presence counts as still there.
 * @return false if out of memory.
 */
static bool keep_below(const struct versions *parent)
{
    struct lyd_node *previous = NULL;
    /* libyang only appends to this list, so the later entries follow the one that was put back. */
    const struct lysc_node *appended = NULL;
    for (const struct lyd_node *node = lyd_child(parent->before); node; node = node->next) {
        struct versions child = {node, edit_twin(node, parent->seen),
                                 find_stated(node, parent->stated), edit_twin(node, parent->after)};
        const bool inner = node->schema->nodetype & LYD_NODE_INNER;
        const bool empty = !child.after && lysc_is_np_cont(node->schema);
        if (!edit_exists(node) || is_removal(child.stated) || edit_is_ousted(node, parent->after))
            continue;
        if (empty || (!child.after && !child.seen && !child.stated)) {
            child.after = put_back(node, empty ? 0 : LYD_DUP_RECURSIVE | LYD_DUP_WITH_FLAGS,
                                   parent->after, previous);
            if (!child.after)
                return false;
            appended = lysc_is_userordered(node->schema) ? NULL : node->schema;
        } else if (child.after && node->schema == appended &&
                   !move_to_end(child.after, parent->after)) {
            return false;
        }
        if (child.after && inner && !keep_below(&child))
            return false;
        if (empty && !lyd_child(child.after))
            lyd_free_tree(child.after);
        else if (child.after)
            previous = child.after;
    }
    return true;
}

/*
 * Compute what an entry must become instead of change->after.
 * @param[out] kept Gets one reference, or NULL if the change is right as it is.
 */
static enum outcome keep_in_entry(const struct access *access, const struct schema *schema,
                                  const struct lyd_node *top, const struct change *change,
                                  struct entry **kept, struct error *err)
{
    const struct entry *before = change->before;
    AUTO_ENTRY struct entry *seen = NULL;
    AUTO_TREE struct lyd_node *tree = NULL;
    top = schema_next_instance(change->unit->top, top);
    struct versions own = {before->node,
                           .stated = change->unit->list ? edit_twin(before->node, top) : top};
    *kept = NULL;
    if (is_removal(top) || is_removal(own.stated))
        return DONE;
    enum outcome outcome = access_visible_entry(access, before, &seen, err);
    if (outcome != DONE)
        return outcome;
    own.seen = seen ? seen->node : NULL;
    if (!change->after) {
        *kept = seen ? NULL : entry_ref(before);
    } else if (!entry_copy_as_stored(change->after, &tree, &own.after)) {
        outcome = fail_memory(err);
    } else {
        edit_drop_defaults(own.after);
        outcome = keep_below(&own)
                      ? entry_new_checked(schema, change->unit, TAKE(tree), before, kept, err)
                      : fail_memory(err);
    }
    if (*kept && entry_same(*kept, before)) {
        entry_unref(*kept);
        *kept = entry_ref(before);
    }
    return outcome;
}

enum outcome access_keep_unread(struct access *access, const struct schema *schema,
                                const struct lyd_node *edit, const struct snapshot *before,
                                struct snapshot **after, struct error *err)
{
    struct change_set changes = {0};
    size_t count = 0;
    if (access->all)
        return DONE;
    enum outcome outcome = DONE;
    change_set_make(before, *after, &changes);
    AUTO_FREE struct entry **kept = xcalloc(changes.count, sizeof(*kept));
    for (size_t i = 0; i < changes.count && outcome == DONE; i++) {
        const struct change *change = &changes.changes[i];
        if (!change->before || access_covers(access, change->unit, ACCESS_READ))
            continue;
        outcome = keep_in_entry(access, schema, edit, change, &kept[count], err);
        count += kept[count] != NULL;
    }
    change_set_free(&changes);
    if (outcome == DONE && count) {
        struct snapshot *whole = snapshot_with(*after, kept, count, NULL, 0);
        snapshot_unref(*after);
        *after = whole;
    }
    for (size_t i = 0; i < count; i++)
        entry_unref(kept[i]);
    return outcome;
}
