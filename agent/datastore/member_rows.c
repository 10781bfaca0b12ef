#include "agent/datastore/member_rows.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/child_index.h"
#include "agent/datastore/edit.h"
#include "agent/datastore/lookup.h"
#include "base/array.h"
#include "base/cleanup_tree.h"
#include "base/string_match.h"
#include "base/text.h"

/* Paths. */

/*
 * Return the position after the key predicates that begin at 'at', or NULL if a predicate is not
 * closed.
 */
static const char *skip_predicates(const char *at)
{
    while (at && *at == '[') {
        const char *quote = strpbrk(at, "'\"");
        at = quote ? strchr(quote + 1, *quote) : NULL;
        at = at && at[1] == ']' ? at + 2 : NULL;
    }
    return at;
}

bool entry_place_of(const struct schema *schema, const char *path, struct entry_place *place)
{
    *place = (struct entry_place){0};
    const char *key = "", *end = key;
    for (size_t i = 0; i < schema->unit_count; i++) {
        const struct unit *unit = &schema->units[i];
        const size_t length = strlen(unit->path);
        if (strncmp(path, unit->path, length) != 0)
            continue;
        if (unit->list && path[length] == '[') {
            place->unit = unit;
            key = path + length;
            end = skip_predicates(key);
            break;
        }
        if (!unit->list && (!path[length] || path[length] == '/'))
            place->unit = unit;
    }
    place->key = place->unit && end ? xstrndup(key, (size_t)(end - key)) : NULL;
    return place->key;
}

const struct entry *entry_at_path(const struct schema *schema, const struct snapshot *snapshot,
                                  const char *path)
{
    struct entry_place place;
    const struct entry *entry = entry_place_of(schema, path, &place)
                                    ? snapshot_find(snapshot, place.unit, place.key)
                                    : NULL;
    free(place.key);
    return entry;
}

static struct lyd_node *node_at(const struct lyd_node *tree, const char *path)
{
    struct lyd_node *node = NULL;
    if (!lyd_find_path(tree, path, 0, &node))
        return node;
    ly_err_clean((struct ly_ctx *)LYD_CTX(tree), NULL);
    return NULL;
}

/* libyang makes a tree of the path alone, in which a leaf may be opaque for want of a value. */
const struct lyd_node *entry_tree_find(const struct lyd_node *tree, const char *path)
{
    AUTO_TREE struct lyd_node *steps = NULL;
    const struct lyd_node *node = tree;
    if (lyd_new_path(NULL, LYD_CTX(tree), path, NULL, LYD_NEW_PATH_OPAQ, &steps)) {
        ly_err_clean((struct ly_ctx *)LYD_CTX(tree), NULL);
        return NULL;
    }
    for (const struct lyd_node *step = steps; node && (step = lyd_child_no_keys(step));) {
        const bool is_instance = step->schema && step->schema->nodetype & (LYS_LIST | LYS_LEAFLIST);
        node = is_instance ? edit_twin(step, node) : child_node(node, LYD_NAME(step));
        if (node && !step->schema && node->schema->nodetype != LYS_LEAF)
            return NULL;
    }
    return node;
}

/* Whether a tree contains the innermost list entry that a path goes through. */
static bool has_list_entry(const struct lyd_node *tree, const char *path)
{
    const char *end = strrchr(path, ']');
    AUTO_FREE char *part = end ? xstrndup(path, (size_t)(end + 1 - path)) : NULL;
    return !part || entry_tree_find(tree, part);
}

/* Finding per-member overrides. */

bool member_row_unit(const struct unit *unit)
{
    return !strcmp(unit->path, MEMBER_VALUES) || !strcmp(unit->path, PLACEMENTS);
}

const char *member_row_target(const char *row, size_t *length)
{
    if (!starts_with(row, MEMBER_VALUES "[path=") && !starts_with(row, PLACEMENTS "[path="))
        return NULL;
    const char *quote = strchr(row, '=') + 1, *end = *quote ? strchr(quote + 1, *quote) : NULL;
    *length = end ? (size_t)(end - quote - 1) : 0;
    return end ? quote + 1 : NULL;
}

bool member_rows_exist(const struct schema *schema, const struct snapshot *snapshot)
{
    return lookup_list(schema, snapshot, MEMBER_VALUES).count ||
           lookup_list(schema, snapshot, PLACEMENTS).count;
}

/* Compare a text with the key of an element of an array of entries. */
static int compare_with_key(const void *text, const void *element)
{
    return strcmp(text, (*(struct entry *const *)element)->key);
}

enum outcome member_rows_each(const struct schema *schema, const struct snapshot *snapshot,
                              const struct entry *entry,
                              enum outcome (*function)(const struct entry *row, void *arg),
                              void *arg)
{
    enum outcome outcome = DONE;
    /*
     * Search in four passes: the lists MEMBER_VALUES and PLACEMENTS, each with both quote
     * characters that a key may use.
     */
    for (size_t turn = 0; turn < 4 && outcome == DONE; turn++) {
        const struct entry_list rows =
            lookup_list(schema, snapshot, turn < 2 ? MEMBER_VALUES : PLACEMENTS);
        if (!rows.count)
            continue;
        AUTO_FREE char *begin =
            xformat("[path=%c%s%s", turn % 2 ? '"' : '\'', entry->unit->path, entry->key);
        size_t i = array_lower_bound(begin, rows.entries, rows.count, sizeof(struct entry *),
                                     compare_with_key);
        for (; i < rows.count && outcome == DONE && starts_with(rows.entries[i]->key, begin); i++) {
            const struct entry *row = rows.entries[i];
            struct entry_place place;
            if (entry_place_of(schema, leaf_value(row->node, "path"), &place) &&
                place.unit == entry->unit)
                outcome = function(row, arg);
            free(place.key);
        }
    }
    return outcome;
}

/*
 * Find the override (in MEMBER_VALUES) that gives a member its own value of the leaf at a path. If
 * `member` is NULL, find instead the PLACEMENTS entry that restricts the path to certain members.
 */
static const struct entry *find_row(const struct schema *schema, const struct snapshot *snapshot,
                                    const char *path, const char *member)
{
    const struct unit *unit = schema_unit_find(schema, member ? MEMBER_VALUES : PLACEMENTS);
    const char quote = strchr(path, '\'') ? '"' : '\'';
    AUTO_FREE char *key = member ? xformat("[path=%c%s%c][member='%s']", quote, path, quote, member)
                                 : xformat("[path=%c%s%c]", quote, path, quote);
    return unit ? snapshot_find(snapshot, unit, key) : NULL;
}

const struct entry *member_value_find(const struct schema *schema, const struct snapshot *snapshot,
                                      const char *path, const char *member)
{
    return find_row(schema, snapshot, path, member);
}

/* Applying per-member overrides. */

static bool is_placement(const struct entry *row)
{
    return !strcmp(row->unit->path, PLACEMENTS);
}

static bool changes_member(const struct entry *row, const char *member)
{
    CHILDREN(row->node, "member", name) {
        if (!strcmp(lyd_get_value(name), member))
            return !is_placement(row);
    }
    return is_placement(row);
}

bool member_is_left_out(const struct schema *schema, const struct snapshot *snapshot,
                        const char *path, const char *member)
{
    const struct entry *row = find_row(schema, snapshot, path, NULL);
    return row && changes_member(row, member);
}

struct overlay {
    const struct schema *schema;
    const struct entry *entry;
    const char *member;
    struct lyd_node *tree; /* a copy of the entry's tree, made when the first override changes it */
    bool elsewhere;
    struct text rows; /* the texts of the overrides that concern the member */
    struct error *err;
};

static enum outcome apply_row(const struct entry *row, void *arg)
{
    struct overlay *overlay = arg;
    const char *path = leaf_value(row->node, "path"), *value = leaf_value(row->node, "value");
    if (overlay->elsewhere || !changes_member(row, overlay->member))
        return DONE;
    if (!overlay->tree && !entry_copy_as_stored(overlay->entry, &overlay->tree, NULL))
        return fail_memory(overlay->err);
    /*
     * Skip an override whose target node no longer exists. An earlier version of the agent could
     * leave such an override behind, when it merged two configurations of which one had deleted the
     * node.
     */
    if (!has_list_entry(overlay->tree, path))
        return DONE;
    struct lyd_node *node = node_at(overlay->tree, path);
    overlay->elsewhere = node && node->schema == overlay->entry->unit->list;
    if (node != overlay->tree)
        lyd_free_tree(node);
    /* 0.7.0 may have stored this word for AES-128. */
    if (same_string(value, "aes") && ends_with(path, "/privacy/protocol"))
        value = "aes128";
    if (value && lyd_new_path(overlay->tree, NULL, path, value, 0, NULL))
        return schema_refuse(overlay->schema, path, overlay->err, "The value does not fit.");
    return DONE;
}

static enum outcome make_version(const struct snapshot *snapshot, struct overlay *overlay,
                                 struct entry **own)
{
    const struct schema *schema = overlay->schema;
    const struct entry *entry = overlay->entry;
    const enum outcome outcome = member_rows_each(schema, snapshot, entry, apply_row, overlay);
    const bool is_copy = outcome == DONE && overlay->tree && !overlay->elsewhere;
    /* Check a version that is kept at once, so that validation needs no second copy. */
    if (is_copy && child_index_of(entry->node))
        return entry_new_checked(schema, entry->unit, overlay->tree, entry, own, overlay->err);
    if (is_copy)
        return entry_new(entry->unit, overlay->tree, entry, own, overlay->err);
    if (outcome == DONE && !overlay->tree)
        *own = entry_ref(entry);
    lyd_free_all(overlay->tree);
    return outcome == FAILED ? fail_memory(overlay->err) : outcome;
}

static enum outcome note_row(const struct entry *row, void *arg)
{
    struct overlay *overlay = arg;
    if (changes_member(row, overlay->member))
        text_add_string(&overlay->rows, allocated((char *)entry_text(row)));
    return DONE;
}

static pthread_mutex_t versions_lock = PTHREAD_MUTEX_INITIALIZER;

/* Return the place of a member's version in an entry. Call it with versions_lock held. */
static struct member_version *find_version(struct entry *entry, const char *member)
{
    struct member_version *version = entry->versions;
    while (version && strcmp(version->member, member) != 0)
        version = version->next;
    if (version)
        return version;
    version = xmalloc(sizeof(*version));
    *version = (struct member_version){.next = entry->versions, .member = xstrdup(member)};
    entry->versions = version;
    return version;
}

enum outcome member_rows_apply(const struct schema *schema, const struct snapshot *snapshot,
                               const struct entry *entry, const char *member, struct entry **own,
                               struct error *err)
{
    struct overlay overlay = {.schema = schema, .entry = entry, .member = member, .err = err};
    *own = NULL;
    if (child_index_of(entry->node))
        member_rows_each(schema, snapshot, entry, note_row, &overlay);
    if (!overlay.rows.length)
        return make_version(snapshot, &overlay, own);
    AUTO_FREE char *rows = text_take(&overlay.rows);
    enum outcome outcome = DONE;
    pthread_mutex_lock(&versions_lock);
    struct member_version *version = find_version((struct entry *)entry, member);
    /* A new entry gets its number only with its commit. */
    if (!version->own || version->own->number != entry->number ||
        strcmp(version->rows, rows) != 0) {
        entry_unref(TAKE(version->own));
        free(version->rows);
        version->rows = TAKE(rows);
        outcome = make_version(snapshot, &overlay, &version->own);
    }
    *own = version->own ? entry_ref(version->own) : NULL;
    pthread_mutex_unlock(&versions_lock);
    return outcome;
}

/* Checking per-member overrides. */

/*
 * Whether the node that a per-member override refers to exists. If the override sets the value of a
 * leaf, only the list entry around the leaf must exist.
 */
static bool has_target(const struct entry *row, const struct entry *entry)
{
    const char *path = leaf_value(row->node, "path");
    return entry && (is_placement(row) ? edit_exists(entry_tree_find(entry->tree, path))
                                       : has_list_entry(entry->tree, path));
}

static bool is_secret(const struct lysc_node *node)
{
    return schema_is_marked(node, "default-deny-all");
}

static enum outcome check_row(const struct schema *schema, const struct snapshot *target,
                              const struct entry *row, struct error *err)
{
    const char *path = leaf_value(row->node, "path");
    const struct entry *entry = entry_at_path(schema, target, path);
    const struct lysc_node *node = entry ? lys_find_path(schema->ctx, NULL, path, 0) : NULL;
    const char *fault = NULL;
    ly_err_clean(schema->ctx, NULL);
    if (!node || !(node->flags & LYS_CONFIG_W) || !has_target(row, entry))
        fault = "names nothing that is configured: set it for all members first";
    else if (entry->unit->top == row->unit->top)
        fault = "is the same on all members";
    else if (is_secret(node))
        fault = "is a secret, which is the same on all members";
    else if (lysc_is_key(node))
        fault = "is a key: make a list entry for each member, and place it there";
    else if (is_placement(row) && (node->nodetype == LYS_LEAF || lysc_is_np_cont(node)))
        fault = "is no list entry: a member value gives one member its own value of a leaf";
    else if (!is_placement(row) && node->nodetype != LYS_LEAF)
        fault = "is no leaf: a placement keeps a list entry on some members";
    return fault ? refuse(err, TAG_INVALID_VALUE, row->unit->path, "%s %s.", path, fault) : DONE;
}

struct orphans {
    const struct entry *entry; /* the entry after the change, or NULL if it is deleted */
    const struct entry **rows;
    size_t count, room;
};

static enum outcome note_orphan(const struct entry *row, void *arg)
{
    struct orphans *orphans = arg;
    if (!has_target(row, orphans->entry))
        ARRAY_APPEND(orphans->rows, orphans->count, orphans->room, row);
    return DONE;
}

enum outcome member_rows_settle(const struct schema *schema, const struct snapshot *base,
                                struct snapshot **target, struct error *err)
{
    struct change_set changes;
    struct orphans orphans = {0};
    if (!member_rows_exist(schema, *target))
        return DONE;
    enum outcome outcome = DONE;
    change_set_make(base, *target, &changes);
    for (size_t i = 0; i < changes.count && outcome == DONE; i++) {
        const struct change *change = &changes.changes[i];
        orphans.entry = change->after;
        if (!member_row_unit(change->unit) && change->before)
            member_rows_each(schema, *target, change->before, note_orphan, &orphans);
        else if (member_row_unit(change->unit) && change->after &&
                 !(change->before && entry_same(change->before, change->after)))
            outcome = check_row(schema, *target, change->after, err);
    }
    change_set_free(&changes);
    if (outcome == DONE && orphans.count) {
        struct snapshot *settled = snapshot_with(*target, NULL, 0, orphans.rows, orphans.count);
        snapshot_unref(*target);
        *target = settled;
    }
    free((void *)orphans.rows);
    return outcome;
}
