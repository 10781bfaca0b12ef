/*
 * Entries.
 */
#include "agent/datastore/entry.h"

#include <stdlib.h>
#include <string.h>

#include "agent/datastore/child_index.h"
#include "agent/datastore/edit.h"
#include "agent/datastore/long_lists.h"
#include "agent/datastore/lookup.h"
#include "agent/datastore/musts.h"
#include "agent/datastore/plain.h"
#include "agent/datastore/snapshot.h"
#include "agent/datastore/structure.h"
#include "agent/datastore/xml.h"
#include "agent/schema/defaults.h"
#include "base/cleanup_tree.h"

struct entry *entry_ref(const struct entry *entry)
{
    struct entry *shared = (struct entry *)entry; /* the count is all that ever changes */
    atomic_fetch_add_explicit(&shared->refs, 1, memory_order_relaxed);
    return shared;
}

void entry_unref(struct entry *entry)
{
    if (!entry || atomic_fetch_sub_explicit(&entry->refs, 1, memory_order_acq_rel) != 1)
        return;
    for (struct member_version *next, *version = entry->versions; version; version = next) {
        next = version->next;
        entry_unref(version->own);
        free(version->member);
        free(version->rows);
        free(version);
    }
    entry_unref(entry->validated);
    child_indexes_free(entry->tree);
    lyd_free_all(entry->tree);
    free(entry->rows);
    free(entry->key);
    free(entry->text);
    free(entry->digest);
    free(entry);
}

/* Append to a path, or only count if there is none. @return The new length. */
static size_t put(char *path, size_t length, const char *text)
{
    const size_t more = strlen(text);
    if (path)
        memcpy(path + length, text, more + 1);
    return length + more;
}

/* As lyd_path() ends an instance's path, without the work for all that comes before. */
static size_t put_key(char *path, size_t length, const struct lyd_node *node)
{
    const struct lyd_node *key = lyd_child(node);
    for (; key && key->schema && lysc_is_key(key->schema); key = key->next) {
        const char *value = lyd_get_value(key);
        const bool quoted = strchr(value, '\'');
        length = put(path, put(path, length, "["), key->schema->name);
        length = put(path, put(path, length, quoted ? "=\"" : "='"), value);
        length = put(path, length, quoted ? "\"]" : "']");
    }
    return length;
}

char *entry_key_of(const struct lyd_node *node)
{
    char *key = xcalloc(1, put_key(NULL, 0, node) + 1);
    put_key(key, 0, node);
    return key;
}

/* Beside a list's instance there may be leaves of the container, by their defaults. */
struct lyd_node *entry_instance_in(const struct unit *unit, struct lyd_node *tree)
{
    return unit->list ? schema_next_instance(unit->list, lyd_child(tree)) : tree;
}

/* Room for rows, with their paths behind them. @return Where the paths begin. */
static char *make_rows(struct entry *entry, size_t count, size_t paths_size)
{
    entry->rows = xmalloc(count * sizeof(*entry->rows) + paths_size);
    return (char *)(entry->rows + count);
}

/* Give an entry without rows the numbers of its predecessor, which may be NULL. */
static void copy_rows(struct entry *entry, const struct entry *previous)
{
    size_t size = 0;
    if (!previous)
        return;
    entry->number = previous->number;
    entry->last_row = previous->last_row;
    if (!previous->row_count)
        return;
    for (size_t i = 0; i < previous->row_count; i++)
        size += strlen(previous->rows[i].path) + 1;
    char *at = make_rows(entry, previous->row_count, size);
    for (size_t i = 0; i < previous->row_count; i++) {
        entry->rows[entry->row_count++] = (struct row_number){at, previous->rows[i].number};
        at = stpcpy(at, previous->rows[i].path) + 1;
    }
}

/* An entry without rows. @param tree Taken, also on failure. */
static enum outcome make_entry(const struct unit *unit, struct lyd_node *tree,
                               struct entry **result, struct error *err)
{
    struct entry *entry = xcalloc(1, sizeof(*entry));
    atomic_init(&entry->refs, 1);
    entry->unit = unit;
    entry->tree = tree;
    entry->node = entry_instance_in(unit, tree);
    if (!entry->node) {
        entry_unref(entry);
        return fail(err, TAG_OPERATION_FAILED, unit->path, "There is no instance of %s.",
                    unit->path);
    }
    defaults_leave_out(entry->node);
    values_settle(entry->tree);
    entry->key = entry_key_of(entry->node);
    if (!plain_tree(tree)) {
        entry_unref(entry);
        return fail_memory(err);
    }
    child_indexes_make(tree);
    *result = entry;
    return DONE;
}

enum outcome entry_new(const struct unit *unit, struct lyd_node *tree, const struct entry *previous,
                       struct entry **result, struct error *err)
{
    const enum outcome outcome = make_entry(unit, tree, result, err);
    if (outcome == DONE)
        copy_rows(*result, previous);
    return outcome;
}

bool entry_copy_as_stored(const struct entry *entry, struct lyd_node **tree, struct lyd_node **node)
{
    *tree = NULL;
    if (lyd_dup_single(entry->tree, NULL, LYD_DUP_RECURSIVE | LYD_DUP_WITH_FLAGS, tree))
        return false;
    if (node)
        *node = entry_instance_in(entry->unit, *tree);
    return true;
}

bool entry_copy(const struct entry *entry, struct lyd_node **tree, struct lyd_node **node)
{
    static const struct entry_choice whole;
    struct lyd_node *unused;
    return entry_copy_chosen(entry, &whole, true, tree, node ? node : &unused);
}

/* The path of a node from the entry's node on, as put() writes. @return Its length. */
static size_t put_path(char *path, const struct lyd_node *top, const struct lyd_node *node)
{
    const struct lyd_node *parent = lyd_parent(node);
    const size_t above = parent && parent->schema != top->schema ? put_path(path, top, parent) : 0;
    return put_key(path, put(path, put(path, above, "/"), node->schema->name), node);
}

static int compare_row(const void *path, const void *row)
{
    return strcmp(path, ((const struct row_number *)row)->path);
}

static const struct row_number *find_row(const struct entry *entry, const char *path)
{
    return entry && entry->row_count
               ? bsearch(path, entry->rows, entry->row_count, sizeof(*entry->rows), compare_row)
               : NULL;
}

uint32_t entry_row_number(const struct entry *entry, const struct lyd_node *node)
{
    AUTO_FREE char *path = xmalloc(put_path(NULL, entry->node, node) + 1);
    put_path(path, entry->node, node);
    const struct row_number *row = find_row(entry, path);
    return row ? row->number : 0;
}

/* Lists right below the entry have numbers, and of those further down the ones that show them. */
static bool is_row(const struct lyd_node *node, bool nested)
{
    if (!node->schema || node->schema->nodetype != LYS_LIST || (node->schema->flags & LYS_KEYLESS))
        return false;
    const struct lysc_node *child = nested ? lysc_node_child(node->schema) : NULL;
    while (child && (strcmp(child->name, "number") != 0 || (child->flags & LYS_CONFIG_W)))
        child = child->next;
    return child || !nested;
}

/* @param[in,out] size Of their paths. */
static size_t count_rows(const struct entry *entry, const struct lyd_node *parent, size_t *size)
{
    size_t count = 0;
    for (const struct lyd_node *child = lyd_child(parent); child; child = child->next) {
        if (is_row(child, parent != entry->node)) {
            *size += put_path(NULL, entry->node, child) + 1;
            count++;
        }
        count += count_rows(entry, child, size);
    }
    return count;
}

static int compare_rows(const void *a, const void *b)
{
    return strcmp(((const struct row_number *)a)->path, ((const struct row_number *)b)->path);
}

/* Rows below a node, with the numbers that they had, or the next ones. @return Behind the paths. */
static char *add_rows(struct entry *entry, const struct entry *previous,
                      const struct lyd_node *parent, char *path)
{
    for (const struct lyd_node *child = lyd_child(parent); child; child = child->next) {
        if (is_row(child, parent != entry->node)) {
            const size_t length = put_path(path, entry->node, child);
            const struct row_number *known = find_row(previous, path);
            entry->rows[entry->row_count++] =
                (struct row_number){path, known ? known->number : ++entry->last_row};
            path += length + 1;
        }
        path = add_rows(entry, previous, child, path);
    }
    return path;
}

/*
 * Mark an entry without rows as valid, and number its rows. Rows that are gone lose their number
 * for good; new ones get the next.
 */
static void make_valid(struct entry *entry, const struct entry *previous)
{
    size_t size = 0;
    const size_t count = count_rows(entry, entry->node, &size);
    entry->valid = true;
    entry->number = previous ? previous->number : 0;
    entry->last_row = previous ? previous->last_row : 0;
    if (!count)
        return;
    add_rows(entry, previous, entry->node, make_rows(entry, count, size));
    qsort(entry->rows, count, sizeof(*entry->rows), compare_rows);
}

enum outcome entry_new_valid(const struct unit *unit, struct lyd_node *tree,
                             const struct entry *previous, struct entry **valid, struct error *err)
{
    const enum outcome outcome = make_entry(unit, tree, valid, err);
    if (outcome == DONE)
        make_valid(*valid, previous);
    return outcome;
}

/* The numbers of added rows begin here, so that the next commits can go on with theirs. */
constexpr uint32_t ADDED_ROWS = 1'000'000'000;

/* Give each added row that has the leaf "number" that number, and free the leaf. */
static void take_stated_numbers(struct lyd_node *node, struct entry *stated)
{
    size_t count = 0, size = 0;
    for (const struct lyd_node *row = lyd_child(node); row; row = row->next)
        if (is_row(row, false) && child_node(row, "number")) {
            size += put_path(NULL, node, row) + 1;
            count++;
        }
    char *path = make_rows(stated, count, size + 1);
    for (const struct lyd_node *row = lyd_child(node); row; row = row->next)
        if (is_row(row, false) && child_node(row, "number")) {
            stated->rows[stated->row_count++] =
                (struct row_number){path, (uint32_t)leaf_number(row, "number")};
            path += put_path(path, node, row) + 1;
            lyd_free_tree((struct lyd_node *)child_node(row, "number"));
        }
    qsort(stated->rows, count, sizeof(*stated->rows), compare_rows);
}

struct entry *entry_extend(const struct entry *own, struct lyd_node *tree,
                           const struct entry *former)
{
    struct entry *entry, stated = {0};
    take_stated_numbers(entry_instance_in(own->unit, tree), &stated);
    AUTO_FREE struct row_number *stated_rows = stated.rows;
    if (entry_new_valid(own->unit, tree, own, &entry, NULL) != DONE)
        return NULL;
    uint32_t last = ADDED_ROWS;
    for (struct row_number *row = entry->rows; row < entry->rows + entry->row_count; row++) {
        if (row->number <= own->last_row)
            continue;
        /* A renamed entry has numbered its rows anew. */
        const struct row_number *known =
            former->number == own->number ? find_row(former, row->path) : NULL;
        known = known ? known : find_row(&stated, row->path);
        row->number = known ? known->number : 0;
        last = row->number > last ? row->number : last;
    }
    for (struct row_number *row = entry->rows; row < entry->rows + entry->row_count; row++)
        row->number = row->number ? row->number : ++last;
    entry->last_row = own->last_row;
    return entry;
}

static bool is_checked_alone(const struct schema *schema, const struct unit *unit)
{
    return unit->list && !schema->rules[unit->rank].whole;
}

/* entry_new(), valid if the quick validation says so. The rules use the indexes of the entry. */
static enum outcome make_checked(const struct schema *schema, const struct unit *unit,
                                 struct lyd_node *tree, const struct entry *previous,
                                 struct entry **result, struct error *err)
{
    const bool complete = is_checked_alone(schema, unit) && structure_complete(tree);
    const enum outcome outcome = make_entry(unit, tree, result, err);
    if (outcome == DONE && complete && musts_hold((*result)->node))
        make_valid(*result, previous);
    else if (outcome == DONE)
        copy_rows(*result, previous);
    return outcome;
}

enum outcome entry_new_checked(const struct schema *schema, const struct unit *unit,
                               struct lyd_node *tree, const struct entry *previous,
                               struct entry **result, struct error *err)
{
    const enum outcome outcome = make_checked(schema, unit, tree, previous, result, err);
    if (outcome != DONE || !previous)
        return outcome;
    struct entry *entry = *result;
    if (entry->row_count - (entry->last_row - previous->last_row) == previous->row_count)
        return DONE;
    free(entry->rows);
    entry->rows = NULL;
    entry->row_count = 0;
    entry->valid = false;
    copy_rows(entry, previous);
    return DONE;
}

/*
 * Leave nothing in a tree but one entry: not its companions, nor what validation added.
 * @param like The list's instance that stays; NULL: there is one.
 */
static struct lyd_node *keep_alone(struct lyd_node *tree, const struct unit *unit,
                                   const struct lyd_node *like)
{
    struct lyd_node *next, *node, *kept = NULL;
    LY_LIST_FOR_SAFE(lyd_first_sibling(tree), next, node)
    {
        if (node->schema == unit->top)
            kept = node;
        else
            lyd_free_tree(node);
    }
    LY_LIST_FOR_SAFE(unit->list ? lyd_child(kept) : NULL, next, node)
    {
        if (node->schema != unit->list || (like && lyd_compare_single(node, like, 0)))
            lyd_free_tree(node);
    }
    return kept;
}

/* What validation notes in nodes that it finds right, in a node and all below it. */
static void mark_valid(struct lyd_node *node)
{
    bool given = false;
    struct lyd_node *child;
    LY_LIST_FOR(lyd_child(node), child)
    {
        mark_valid(child);
        given = given || !(child->flags & LYD_DEFAULT);
    }
    node->flags &= ~LYD_NEW;
    if (lysc_has_when(node->schema))
        node->flags |= LYD_WHEN_TRUE;
    if (lysc_is_np_cont(node->schema) && !given)
        node->flags |= LYD_DEFAULT;
}

enum outcome entry_restore(const struct unit *unit, struct lyd_node *tree,
                           const struct entry *previous, struct entry **entry, struct error *err)
{
    if (unit->list && structure_complete(tree))
        return entry_new_valid(unit, tree, previous, entry, err);
    /* Empty containers that are new would be taken for what is filled already. */
    mark_valid(tree);
    if (lyd_new_implicit_tree(tree, LYD_IMPLICIT_NO_STATE, NULL)) {
        lyd_free_all(tree);
        return fail_memory(err);
    }
    tree = keep_alone(tree, unit, NULL);
    if (tree)
        mark_valid(tree);
    return entry_new_valid(unit, tree, previous, entry, err);
}

static LY_ERR validate_copy(const struct entry *entry, struct lyd_node **tree)
{
    if (!entry->unit->list || !child_index_of(entry->node))
        return lyd_validate_module(tree, entry->unit->top->module, LYD_VALIDATE_NO_STATE, NULL);
    const struct lyd_node *top = schema_next_instance(entry->unit->top, *tree);
    return long_lists_validate(tree, edit_twin(entry->node, top));
}

/* The valid twin by the quick validation; NULL: libyang has to decide. */
static struct entry *check_copy(const struct schema *schema, const struct entry *entry)
{
    struct lyd_node *tree;
    struct entry *twin = NULL;
    if (!is_checked_alone(schema, entry->unit) || !entry_copy_as_stored(entry, &tree, NULL) ||
        make_checked(schema, entry->unit, tree, entry, &twin, NULL) != DONE || twin->valid)
        return twin;
    entry_unref(twin);
    return NULL;
}

enum outcome entry_validate_with(const struct schema *schema, struct entry *entry,
                                 struct lyd_node *company, struct entry **valid, struct error *err)
{
    struct lyd_node *tree = company;
    struct entry *twin = entry->valid ? entry_ref(entry) : check_copy(schema, entry);
    if (twin) {
        lyd_free_all(company);
        *valid = twin;
        return DONE;
    }
    if (!tree && !entry_copy_as_stored(entry, &tree, NULL))
        return fail_memory(err);
    if (validate_copy(entry, &tree)) {
        AUTO_FREE char *instance = lyd_path(entry->node, LYD_PATH_STD, NULL, 0);
        enum outcome outcome =
            schema_refuse_tree(schema, tree, instance, err, "The data is not valid.");
        lyd_free_all(tree);
        return outcome;
    }
    return entry_new_valid(entry->unit, keep_alone(tree, entry->unit, entry->node), entry, valid,
                           err);
}

enum outcome entry_validate_taken(const struct schema *schema, struct entry *entry,
                                  struct entry **valid, struct error *err)
{
    AUTO_ENTRY struct entry *taken = entry;
    if (child_indexes_exist(entry->tree)) /* libyang needs its hash tables, which only a copy has */
        return entry_validate(schema, entry, valid, err);
    AUTO_TREE struct lyd_node *tree = TAKE(entry->tree);
    entry->node = NULL;
    if (!lyd_validate_module(&tree, entry->unit->top->module, LYD_VALIDATE_NO_STATE, NULL))
        return entry_new_valid(entry->unit, keep_alone(TAKE(tree), entry->unit, NULL), entry, valid,
                               err);
    AUTO_FREE char *instance = xformat("%s%s", entry->unit->path, entry->key);
    return schema_refuse_tree(schema, tree, instance, err, "The data is not valid.");
}

enum outcome entry_validate(const struct schema *schema, struct entry *entry, struct entry **valid,
                            struct error *err)
{
    struct entry *known = atomic_load(&entry->validated), *none = NULL;
    if (known) {
        *valid = entry_ref(known);
        return DONE;
    }
    const enum outcome outcome = entry_validate_with(schema, entry, NULL, valid, err);
    /* Two threads may come here at once; the first one's copy stays. */
    if (outcome == DONE && !entry->valid &&
        atomic_compare_exchange_strong(&entry->validated, &none, *valid))
        entry_ref(*valid);
    return outcome;
}

enum outcome entry_continue(struct entry **entry, const struct entry *previous, struct error *err)
{
    struct entry *old = *entry, *twin = NULL;
    struct lyd_node *tree;
    bool unnumbered = previous && previous->number && !old->number;
    bool behind = previous && previous->number == old->number && previous->last_row > old->last_row;
    if (!behind && !unnumbered)
        return DONE;
    if (!entry_copy_as_stored(old, &tree, NULL))
        return fail_memory(err);
    enum outcome outcome =
        entry_new_valid(old->unit, tree, unnumbered ? previous : old, &twin, err);
    if (outcome != DONE)
        return outcome;
    if (behind)
        twin->last_row = previous->last_row;
    entry_unref(old);
    *entry = twin;
    return DONE;
}

bool entry_same(const struct entry *a, const struct entry *b)
{
    const char *one = a->text, *other = b->text;
    if (a == b)
        return true;
    /* Texts show a difference much faster than trees do. */
    return a->unit == b->unit && !(one && other && strcmp(one, other) != 0) &&
           plain_same(a->tree, b->tree);
}

const char *entry_text(const struct entry *entry)
{
    struct entry *shared = (struct entry *)entry;
    char *text = atomic_load(&shared->text), *none = NULL;
    if (text)
        return text;
    text = xml_of(entry->node);
    /* Two readers may come here at once; the first one's text stays. */
    if (text && !atomic_compare_exchange_strong(&shared->text, &none, text)) {
        free(text);
        text = none;
    }
    return text;
}

static bool is_named(const struct lyd_node *node, const char *name, size_t length)
{
    return node->schema && !strncmp(node->schema->name, name, length) &&
           !node->schema->name[length];
}

/*
 * Search a node and the siblings behind it. A copy has no index, so it is searched from both ends
 * until both have reached the same list.
 */
static const struct lyd_node *search_many(const struct lyd_node *node, const char *name,
                                          size_t length)
{
    const struct child_index *index = child_index_of(lyd_parent(node));
    if (index)
        return child_index_first(index, name, length);
    const struct lyd_node *back = lyd_first_sibling(node)->prev;
    for (; !is_named(node, name, length); node = node->next) {
        if (node->schema == back->schema)
            return NULL;
        if (back->prev->schema != back->schema && is_named(back, name, length))
            return back;
        if (back->prev != node)
            back = back->prev;
    }
    return node;
}

/*
 * The first of some siblings that the first step of a path names. A load of 10,000 virtual servers
 * compares millions of names, and most differ in their first letter. The instances of a list lie
 * far apart in memory, so the search does not visit each.
 * @param[out] length Of the step.
 */
static const struct lyd_node *sibling_at(const struct lyd_node *node, const char *path,
                                         size_t *length)
{
    for (; node; node = node->next) {
        const char *name = node->schema ? node->schema->name : "/";
        size_t same = 0;
        while (name[same] && name[same] == path[same])
            same++;
        if (!name[same] && (!path[same] || path[same] == '/')) {
            *length = same;
            break;
        }
        if (node->schema && node->next && node->next->schema == node->schema) {
            *length = strcspn(path, "/");
            return search_many(node, path, *length);
        }
    }
    return node;
}

static const struct lyd_node *child_at(const struct lyd_node *node, const char *path,
                                       size_t *length)
{
    const struct lyd_node *child = sibling_at(lyd_child(node), path, length);
    return child ? child : sibling_at(defaults_of(node), path, length);
}

const struct lyd_node *child_node(const struct lyd_node *node, const char *name)
{
    size_t length = 0;
    const struct lyd_node *child = node ? child_at(node, name, &length) : NULL;
    return name[length] ? NULL : child;
}

const char *leaf_value(const struct lyd_node *node, const char *path)
{
    while (node && *path) {
        size_t length = 0;
        node = child_at(node, path, &length);
        path += length + (path[length] == '/');
    }
    return node && node->schema && (node->schema->nodetype & LYD_NODE_TERM) ? lyd_get_value(node)
                                                                            : NULL;
}

bool leaf_is(const struct lyd_node *node, const char *path, const char *value)
{
    const char *own = node ? leaf_value(node, path) : NULL;
    return own && !strcmp(own, value);
}
