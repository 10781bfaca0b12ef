/*
 * Changes of a configuration held against rules, node by node.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/access/access.h"
#include "agent/datastore/edit.h"
#include "agent/datastore/edit_order.h"
#include "agent/datastore/member_rows.h"

static const char *right_name(enum access_right right)
{
    return right == ACCESS_CREATE ? "create" : right == ACCESS_DELETE ? "delete" : "change";
}

/* Where a node is, without the keys of it, which may be secret, if the user cannot read it. */
static char *shown_path(const struct access *access, const struct lyd_node *node)
{
    return access_reads(access, node) ? lyd_path(node, LYD_PATH_STD, NULL, 0)
                                      : lysc_path(node->schema, LYSC_PATH_DATA, NULL, 0);
}

static enum outcome deny(const struct access *access, const struct lyd_node *node,
                         enum access_right right, struct error *err)
{
    AUTO_FREE char *path = shown_path(access, node);
    AUTO_FREE char *what = xformat("%s %s", right_name(right), path ? path : LYD_NAME(node));
    access_denied(access, DENIED_DATA_WRITES, what);
    return refuse(
        err, TAG_ACCESS_DENIED, path,
        "The user %s may not %s this %s: ask for a rule in /ietf-netconf-acm:nacm that permits "
        "it.",
        access->user, right_name(right), LYD_NAME(node));
}

static enum outcome check_node(const struct access *access, const struct lyd_node *node,
                               enum access_right right, struct error *err)
{
    return access_allows(access, node, right) ? DONE : deny(access, node, right, err);
}

/* A node with all below it, which is created or deleted as a whole. */
static enum outcome check_whole(const struct access *access, const struct lyd_node *node,
                                enum access_right right, struct error *err)
{
    enum outcome outcome = DONE;
    const struct lyd_node *child;
    if (!edit_exists(node))
        return DONE;
    /* A container without presence comes and goes with what is in it. */
    if (!lysc_is_np_cont(node->schema))
        outcome = check_node(access, node, right, err);
    LY_LIST_FOR(lyd_child(node), child)
    {
        if (outcome == DONE)
            outcome = check_whole(access, child, right, err);
    }
    return outcome;
}

/* The same instance below the other parent, if it exists there. */
static const struct lyd_node *twin_of(const struct lyd_node *node, const struct lyd_node *parent)
{
    const struct lyd_node *found = edit_twin(node, parent);
    return edit_exists(found) ? found : NULL;
}

/* To move an instance is to update it. @param first The list's first instance after the change. */
static enum outcome check_order(const struct access *access, const struct lyd_node *before,
                                const struct lyd_node *first, struct error *err)
{
    enum outcome outcome = DONE;
    const struct lyd_node *old = child_node(before, LYD_NAME(first)), *new = first;
    while (outcome == DONE && (old = edit_next_kept(old, new)) &&
           (new = edit_next_kept(new, old))) {
        const struct lyd_node *twin = twin_of(old, lyd_parent(new));
        if (twin == new) {
            old = next_of_name(old);
            new = next_of_name(new);
        } else if (twin == edit_next_kept(next_of_name(new), old)) {
            outcome = check_node(access, new, ACCESS_UPDATE, err);
            new = twin;
        } else {
            outcome = check_node(access, twin, ACCESS_UPDATE, err);
            old = next_of_name(old);
        }
    }
    return outcome;
}

static enum outcome check_children(const struct access *access, const struct lyd_node *before,
                                   const struct lyd_node *after, struct error *err);

/* A node that is on both sides. */
static enum outcome check_kept_node(const struct access *access, const struct lyd_node *before,
                                    const struct lyd_node *after, struct error *err)
{
    if (after->schema->nodetype & LYD_NODE_INNER)
        return check_children(access, before, after, err);
    if (!lyd_compare_single(before, after, LYD_COMPARE_FULL_RECURSION))
        return DONE;
    return check_node(access, after, ACCESS_UPDATE, err);
}

static enum outcome check_children(const struct access *access, const struct lyd_node *before,
                                   const struct lyd_node *after, struct error *err)
{
    const struct lyd_node *child;
    const struct lysc_node *ordered = NULL;
    enum outcome outcome = DONE;
    LY_LIST_FOR(lyd_child(after), child)
    {
        if (outcome != DONE || !edit_exists(child))
            continue;
        const struct lyd_node *twin = twin_of(child, before);
        outcome = twin ? check_kept_node(access, twin, child, err)
                       : check_whole(access, child, ACCESS_CREATE, err);
        if (outcome == DONE && lysc_is_userordered(child->schema) && child->schema != ordered) {
            ordered = child->schema;
            outcome = check_order(access, before, child, err);
        }
    }
    LY_LIST_FOR(lyd_child(before), child)
    {
        if (outcome == DONE && edit_exists(child) && !twin_of(child, after) &&
            !edit_is_ousted(child, after))
            outcome = check_whole(access, child, ACCESS_DELETE, err);
    }
    return outcome;
}

static bool writes_all_of(struct access *access, const struct unit *unit)
{
    return access_covers(access, unit, ACCESS_CREATE) &&
           access_covers(access, unit, ACCESS_UPDATE) && access_covers(access, unit, ACCESS_DELETE);
}

static enum outcome check_change(struct access *access, const struct change *change,
                                 struct error *err)
{
    if (writes_all_of(access, change->unit))
        return DONE;
    if (!change->before)
        return check_whole(access, change->after->node, ACCESS_CREATE, err);
    if (!change->after)
        return check_whole(access, change->before->node, ACCESS_DELETE, err);
    return check_kept_node(access, change->before->node, change->after->node, err);
}

enum outcome access_check_changes(struct access *access, const struct snapshot *before,
                                  const struct snapshot *after, struct error *err)
{
    CLEANUP(change_set_free) struct change_set changes = {0};
    if (access->all)
        return DONE;
    enum outcome outcome = DONE;
    change_set_make(before, after, &changes);
    for (size_t i = 0; i < changes.count && outcome == DONE; i++)
        outcome = check_change(access, &changes.changes[i], err);
    return outcome;
}

enum outcome access_check_rows(struct access *access, const struct schema *schema,
                               const struct snapshot *before, const struct snapshot *after,
                               struct error *err)
{
    CLEANUP(change_set_free) struct change_set changes = {0};
    enum outcome outcome = DONE;
    if (!access->all)
        change_set_make(before, after, &changes);
    for (size_t i = 0; i < changes.count && outcome == DONE; i++) {
        const struct change *change = &changes.changes[i];
        const struct entry *row = change->after ? change->after : change->before;
        struct entry_place place = {0};
        if (!member_row_unit(change->unit) ||
            (change->before && change->after && entry_same(change->before, change->after)))
            continue;
        if (entry_place_of(schema, leaf_value(row->node, "path"), &place) &&
            !writes_all_of(access, place.unit)) {
            access_denied(access, DENIED_DATA_WRITES, place.unit->path);
            outcome = refuse(err, TAG_ACCESS_DENIED, change->unit->path,
                             "The user %s may not change this %s: that takes the right to write "
                             "all of %s.",
                             access->user, LYD_NAME(row->node), place.unit->path);
        }
        free(place.key);
    }
    return outcome;
}

enum outcome access_visible_entry(const struct access *access, const struct entry *entry,
                                  struct entry **visible, struct error *err)
{
    struct lyd_node *tree;
    *visible = NULL;
    if (!entry_copy_as_stored(entry, &tree, NULL))
        return fail_memory(err);
    if (!access_prune(access, tree)) {
        if (entry->unit->list)
            return DONE;
        /* A container without presence is there, with nothing in it. */
        if (lyd_new_inner(NULL, entry->unit->top->module, entry->unit->top->name, 0, &tree))
            return fail_memory(err);
    }
    if (!entry_instance_in(entry->unit, tree)) {
        lyd_free_all(tree);
        return DONE;
    }
    return entry_new(entry->unit, tree, entry, visible, err);
}

enum outcome access_visible(struct access *access, const struct snapshot *snapshot,
                            struct snapshot **visible, struct error *err)
{
    enum outcome outcome = DONE;
    size_t put_count = 0, del_count = 0;
    AUTO_FREE struct entry **puts = xcalloc(snapshot->count, sizeof(*puts));
    AUTO_FREE const struct entry **dels = xcalloc(snapshot->count, sizeof(*dels));
    for (size_t i = 0; i < snapshot->count && outcome == DONE; i++) {
        const struct entry *entry = snapshot->entries[i];
        struct entry *part;
        if (!entry->unit->config || access_covers(access, entry->unit, ACCESS_READ))
            continue;
        outcome = access_visible_entry(access, entry, &part, err);
        if (outcome == DONE && !part)
            dels[del_count++] = entry;
        else if (outcome == DONE && entry_same(entry, part))
            entry_unref(part);
        else if (outcome == DONE)
            puts[put_count++] = part;
    }
    if (outcome == DONE)
        *visible = put_count || del_count
                       ? snapshot_with(snapshot, puts, put_count, dels, del_count)
                       : snapshot_ref(snapshot);
    for (size_t i = 0; i < put_count; i++)
        entry_unref(puts[i]);
    return outcome;
}

/* The right that an edit's node asks for by its own operation, or else by its parent's. */
static enum access_right right_asked(const struct lyd_node *node, enum access_right inherited)
{
    const struct lyd_meta *meta = lyd_find_meta(node->meta, NULL, "ietf-netconf:operation");
    const char *operation = meta ? lyd_get_meta_value(meta) : NULL;
    if (!operation)
        return inherited;
    return strcmp(operation, "delete") != 0 && strcmp(operation, "remove") != 0 ? ACCESS_CREATE
                                                                                : ACCESS_DELETE;
}

static enum outcome check_secrets(const struct access *access, const struct lyd_node *first,
                                  enum access_right inherited, struct error *err)
{
    const struct lyd_node *node;
    enum outcome outcome = DONE;
    LY_LIST_FOR(first, node)
    {
        if (outcome != DONE || !node->schema)
            continue;
        const enum access_right right = right_asked(node, inherited);
        const struct lyd_node *owner = lysc_is_key(node->schema) ? lyd_parent(node) : node;
        if (node->schema->nodetype & LYD_NODE_INNER)
            outcome = check_secrets(access, lyd_child(node), right, err);
        else if (schema_is_marked(node->schema, "default-deny-all") &&
                 !access_reads(access, node) && !access_allows(access, owner, right) &&
                 !access_allows(access, owner, ACCESS_UPDATE))
            outcome = deny(access, owner, right, err);
    }
    return outcome;
}

enum outcome access_check_secrets(const struct access *access, const struct lyd_node *edit,
                                  struct error *err)
{
    return access->all ? DONE : check_secrets(access, edit, ACCESS_CREATE, err);
}

void access_hide_presence(const struct access *access, const struct lyd_node *edit,
                          struct error *err)
{
    struct lyd_node *node = NULL;
    bool exists = err && err->tag == TAG_DATA_EXISTS;
    if (!err || access->all || !err->path || (!exists && err->tag != TAG_DATA_MISSING))
        return;
    enum access_right right = exists ? ACCESS_CREATE : ACCESS_DELETE;
    if (lyd_find_path(edit, err->path, 0, &node) || access_reads(access, node) ||
        access_allows(access, node, right))
        return;
    error_clear(err);
    deny(access, node, right, err);
}
