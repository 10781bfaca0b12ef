/*
 * Edits of a snapshot: which entries an edit touches, and what becomes of each.
 */
#include "agent/datastore/edit.h"

#include <stdlib.h>
#include <string.h>

#include "agent/datastore/bulk.h"
#include "base/array.h"
#include "base/cleanup_tree.h"
#include "base/memory.h"

/* An instance that the edit deletes or removes by its name, whether it is there or not. */
struct removal {
    const struct lyd_node *node;
    const struct unit *unit;
    char *key; /* owned */
};

/* An edit in progress. */
struct edit {
    const struct schema *schema;
    const struct snapshot *original; /* whose entries' numbers are kept */
    const struct snapshot *base;     /* what is edited: original, or nothing if all is replaced */
    struct entry **puts;             /* owned, with a reference each */
    size_t put_count, put_room;
    const struct entry **dels; /* borrowed from base */
    size_t del_count, del_room;
    struct removal *removals;
    size_t removal_count, removal_room;
};

static void put_entry(struct edit *edit, struct entry *entry)
{
    ARRAY_APPEND(edit->puts, edit->put_count, edit->put_room, entry);
}

static bool is_unit_instance(const struct lyd_node *child, void *schema)
{
    return child->schema && schema_unit_of_list(schema, child->schema);
}

/* An entry of the original keeps its numbers. If it stays the same, it stays shared. */
static enum outcome put_tree(struct edit *edit, const struct unit *unit, struct lyd_node *tree,
                             const struct entry *known, struct error *err)
{
    AUTO_ENTRY struct entry *entry = NULL;
    const enum outcome outcome = entry_new_checked(edit->schema, unit, tree, known, &entry, err);
    if (outcome == DONE)
        put_entry(edit, known && known->valid && entry_same(known, entry) ? entry_ref(known)
                                                                          : TAKE(entry));
    return outcome;
}

static enum outcome refuse_presence(const struct lyd_node *node, enum edit_operation operation,
                                    bool present, struct error *err)
{
    if (operation == EDIT_CREATE && present)
        return edit_refuse(node, TAG_DATA_EXISTS, err, "This %s exists already.", LYD_NAME(node));
    if (operation == EDIT_DELETE && !present)
        return edit_refuse(node, TAG_DATA_MISSING, err, "There is no such %s to delete.",
                           LYD_NAME(node));
    if (operation == EDIT_NONE && !present)
        return edit_refuse(node, TAG_DATA_MISSING, err,
                           "There is no such %s, and the operation none creates nothing.",
                           LYD_NAME(node));
    return DONE;
}

/* The tree to be edited: a copy of what is there, or the bare instance with its keys. */
static enum outcome instance_tree(const struct entry *present, const struct lyd_node *node,
                                  enum edit_operation operation, struct lyd_node **tree,
                                  struct error *err)
{
    /* The operation none may name a leaf that is there by default. */
    if (present && operation == EDIT_NONE)
        return entry_copy(present, tree, NULL) ? DONE : fail_memory(err);
    if (present)
        return entry_copy_as_stored(present, tree, NULL) ? DONE : fail_memory(err);
    const struct lysc_node *top = node->schema->parent;
    if (lyd_new_inner(NULL, top->module, top->name, 0, tree))
        return fail_memory(err);
    if (lyd_dup_single(node, (struct lyd_node_inner *)*tree, LYD_DUP_NO_META, NULL)) {
        lyd_free_all(*tree);
        return fail_memory(err);
    }
    return DONE;
}

static enum outcome edit_instance(struct edit *edit, const struct lyd_node *node,
                                  enum edit_operation inherited, struct error *err)
{
    const struct unit *unit = schema_unit_of_list(edit->schema, node->schema);
    enum edit_operation operation = edit_operation_of(node, inherited);
    if (node->meta && edit_check_order(node, err) != DONE)
        return REFUSED;
    char *key = entry_key_of(node);
    const struct entry *known = snapshot_find(edit->original, unit, key);
    const struct entry *present = snapshot_find(edit->base, unit, key);
    const bool removes = operation == EDIT_DELETE || operation == EDIT_REMOVE;
    if (removes)
        ARRAY_APPEND(edit->removals, edit->removal_count, edit->removal_room,
                     (struct removal){node, unit, key});
    else
        free(key);
    if (removes && present)
        ARRAY_APPEND(edit->dels, edit->del_count, edit->del_room, present);

    enum outcome outcome = refuse_presence(node, operation, present, err);
    if (outcome != DONE || removes)
        return outcome;

    struct lyd_node *tree;
    outcome =
        instance_tree(operation == EDIT_REPLACE ? NULL : present, node, operation, &tree, err);
    if (outcome != DONE)
        return outcome;
    struct lyd_node *target = entry_instance_in(unit, tree);
    outcome = edit_children(target, node, operation == EDIT_NONE ? EDIT_NONE : EDIT_MERGE, NULL,
                            NULL, err);
    if (outcome != DONE) {
        lyd_free_all(tree);
        return outcome;
    }
    return put_tree(edit, unit, tree, known, err);
}

/* An instance that came as a valid entry. Into one that is there it is merged as any other. */
static enum outcome edit_ready(struct edit *edit, struct entry *entry,
                               enum edit_operation inherited, struct error *err)
{
    const struct entry *known = snapshot_find(edit->original, entry->unit, entry->key);
    AUTO_TREE struct lyd_node *tree = NULL;
    struct lyd_node *node;
    if (inherited != EDIT_NONE && (!known || (known->valid && entry_same(known, entry)))) {
        put_entry(edit, entry_ref(known ? known : entry));
        return DONE;
    }
    if (!entry_copy_as_stored(entry, &tree, &node))
        return fail_memory(err);
    edit_drop_defaults(node);
    return edit_instance(edit, node, inherited, err);
}

static void delete_instances(struct edit *edit, const struct lysc_node *top)
{
    for (size_t i = 0; i < edit->schema->unit_count; i++) {
        const struct unit *unit = &edit->schema->units[i];
        size_t count = 0, first = 0;
        if (unit->top == top && unit->list)
            first = snapshot_range(edit->base, unit, &count);
        for (size_t e = first; e < first + count; e++)
            ARRAY_APPEND(edit->dels, edit->del_count, edit->del_room, edit->base->entries[e]);
    }
}

static bool top_exists(const struct edit *edit, const struct unit *unit)
{
    const struct entry *own = snapshot_find(edit->base, unit, "");
    if (own && edit_exists(own->tree))
        return true;
    for (size_t i = 0; i < edit->schema->unit_count; i++) {
        size_t count = 0;
        if (edit->schema->units[i].top == unit->top && edit->schema->units[i].list)
            snapshot_range(edit->base, &edit->schema->units[i], &count);
        if (count)
            return true;
    }
    return false;
}

/* What of a top-level container is in no unit of its own. */
static enum outcome edit_rest(struct edit *edit, const struct unit *unit,
                              const struct lyd_node *node, enum edit_operation operation,
                              bool clear, struct error *err)
{
    const struct entry *present = snapshot_find(edit->base, unit, "");
    struct lyd_node *tree;
    bool copy = present && !clear;
    if (copy ? !entry_copy_as_stored(present, &tree, NULL)
             : lyd_new_inner(NULL, unit->top->module, unit->top->name, 0, &tree))
        return fail_memory(err);
    enum outcome outcome =
        edit_children(tree, node, operation == EDIT_NONE ? EDIT_NONE : EDIT_MERGE, is_unit_instance,
                      (void *)edit->schema, err);
    if (outcome != DONE) {
        lyd_free_all(tree);
        return outcome;
    }
    return put_tree(edit, unit, tree, snapshot_find(edit->original, unit, ""), err);
}

static enum outcome clear_rest(struct edit *edit, const struct unit *unit, struct error *err)
{
    struct lyd_node *tree;
    if (lyd_new_inner(NULL, unit->top->module, unit->top->name, 0, &tree))
        return fail_memory(err);
    return put_tree(edit, unit, tree, snapshot_find(edit->original, unit, ""), err);
}

/* Instances of a container that is replaced are made as if nothing had been there. */
static enum outcome edit_instances(struct edit *edit, const struct lyd_node *node,
                                   enum edit_operation operation, bool clear, struct error *err)
{
    const struct snapshot *base = edit->base;
    AUTO_SNAPSHOT struct snapshot *nothing = NULL;
    enum edit_operation inherited = operation == EDIT_NONE ? EDIT_NONE : EDIT_MERGE;
    enum outcome outcome = DONE;
    const struct lyd_node *child;
    if (clear) {
        delete_instances(edit, node->schema);
        outcome = snapshot_new_empty(edit->schema, &nothing, err);
        edit->base = nothing;
    }
    LY_LIST_FOR(lyd_child(node), child)
    {
        if (outcome == DONE && is_unit_instance(child, (void *)edit->schema))
            outcome = edit_instance(edit, child, inherited, err);
    }
    struct entry *const *ready;
    const size_t count = bulk_entries(node, &ready);
    for (size_t i = 0; i < count && outcome == DONE; i++)
        outcome = edit_ready(edit, ready[i], inherited, err);
    edit->base = base;
    return outcome;
}

static enum outcome edit_top(struct edit *edit, const struct lyd_node *node,
                             enum edit_operation inherited, struct error *err)
{
    const struct unit *unit = node->schema ? schema_unit_of_top(edit->schema, node->schema) : NULL;
    enum edit_operation operation = edit_operation_of(node, inherited);
    if (!node->schema)
        return edit_refuse_opaque(node, err);
    if (!unit)
        return edit_refuse(node, TAG_UNKNOWN_ELEMENT, err,
                           "<%s> is not part of this agent's configuration.", LYD_NAME(node));
    if (!unit->config)
        return edit_refuse(node, TAG_BAD_ELEMENT, err,
                           "<%s> is state: it can be read but not configured.", LYD_NAME(node));
    if (node->meta && edit_check_order(node, err) != DONE)
        return REFUSED;

    /* A container without presence always is: the operation none may descend through it. */
    enum outcome outcome = operation == EDIT_NONE
                               ? DONE
                               : refuse_presence(node, operation, top_exists(edit, unit), err);
    if (outcome != DONE)
        return outcome;
    if (operation == EDIT_DELETE || operation == EDIT_REMOVE) {
        delete_instances(edit, node->schema);
        return clear_rest(edit, unit, err);
    }
    bool clear = operation == EDIT_REPLACE;
    outcome = edit_rest(edit, unit, node, operation, clear, err);
    return outcome == DONE ? edit_instances(edit, node, operation, clear, err) : outcome;
}

static int compare_removals(const void *a, const void *b)
{
    const struct removal *one = a, *other = b;
    if (one->unit != other->unit)
        return one->unit->rank < other->unit->rank ? -1 : 1;
    return strcmp(one->key, other->key);
}

/* One entry given twice in one edit has no clear meaning, whatever the two operations are. */
static enum outcome refuse_twice(struct edit *edit, struct error *err)
{
    const size_t removals = edit->removal_count;
    const struct lyd_node *twice = NULL;
    if (edit->put_count)
        qsort(edit->puts, edit->put_count, sizeof(*edit->puts), entry_compare_pointed);
    if (removals)
        qsort(edit->removals, removals, sizeof(*edit->removals), compare_removals);
    for (size_t i = 1; i < removals && !twice; i++)
        if (!compare_removals(&edit->removals[i - 1], &edit->removals[i]))
            twice = edit->removals[i].node;
    for (size_t i = 0; i < edit->put_count && !twice; i++) {
        const struct entry *entry = edit->puts[i];
        const struct removal same = {.unit = entry->unit, .key = entry->key};
        if ((i && !entry_compare(edit->puts[i - 1], entry)) ||
            (removals && bsearch(&same, edit->removals, removals, sizeof(same), compare_removals)))
            twice = entry->node;
    }
    return twice ? edit_refuse(twice, TAG_BAD_ELEMENT, err, "This %s is given twice in one edit.",
                               LYD_NAME(twice))
                 : DONE;
}

static void edit_free(struct edit *edit)
{
    for (size_t i = 0; i < edit->put_count; i++)
        entry_unref(edit->puts[i]);
    free(edit->puts);
    free(edit->dels);
    for (size_t i = 0; i < edit->removal_count; i++)
        free(edit->removals[i].key);
    free(edit->removals);
}

enum outcome edit_snapshot(const struct schema *schema, const struct snapshot *base,
                           const struct lyd_node *node, enum edit_operation operation,
                           struct snapshot **result, struct error *err)
{
    struct edit edit = {.schema = schema, .original = base, .base = base};
    AUTO_SNAPSHOT struct snapshot *nothing = NULL;
    enum outcome outcome = DONE;
    if (operation == EDIT_REPLACE) {
        outcome = snapshot_new_empty(schema, &nothing, err);
        edit.base = nothing;
    }
    for (; node && outcome == DONE; node = node->next)
        outcome = edit_top(&edit, node, operation == EDIT_REPLACE ? EDIT_MERGE : operation, err);
    if (outcome == DONE)
        outcome = refuse_twice(&edit, err);
    if (outcome == DONE) {
        *result = snapshot_with(edit.base, edit.puts, edit.put_count, edit.dels, edit.del_count);
        if (operation == EDIT_REPLACE) {
            (*result)->revision = base->revision;
            (*result)->committed = base->committed;
        }
    }
    memory_freed(edit.put_count);
    edit_free(&edit);
    return outcome;
}
