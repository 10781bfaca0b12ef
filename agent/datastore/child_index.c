#include "agent/datastore/child_index.h"

#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/hash_table.h"

/*
 * A node's index is stored in the `priv` pointer of its child at this position. Trees other than
 * those of configuration entries use `priv` for other purposes. Such a tree is recognised by
 * libyang's hash table (children_ht), which a parent with this many children always has there.
 */
#define BEARER 4

struct indexed_child {
    struct hash_link link;
    const struct lyd_node *node;
};

struct child_index {
    const struct lyd_node **firsts; /* the first child of each name; owned */
    size_t first_count, first_room;
    struct hash_table table;
    struct indexed_child children[]; /* in the order of the tree */
};

/* What child_with_keys() looks for. */
struct wanted {
    const struct lysc_node *list;
    const char *const *keys;
};

static bool is_key(const struct lyd_node *node)
{
    return node && lysc_is_key(node->schema);
}

static uint64_t hash_of(const struct lyd_node *node)
{
    uint64_t hash = (uintptr_t)node->schema;
    if (node->schema->nodetype == LYS_LEAFLIST)
        return hash_text(hash, lyd_get_value(node));
    for (const struct lyd_node *key = lyd_child(node); is_key(key); key = key->next)
        hash = hash_text(hash, lyd_get_value(key));
    return hash;
}

static struct lyd_node *bearer_of(const struct lyd_node *parent)
{
    struct lyd_node *child = lyd_child(parent);
    for (size_t position = 0; child && position < BEARER; position++)
        child = child->next;
    return child;
}

static void add_index(struct lyd_node *parent, size_t count)
{
    struct child_index *index = xcalloc(1, sizeof(*index) + count * sizeof(*index->children));
    bearer_of(parent)->priv = index;
    size_t position = 0;
    for (struct lyd_node *node = lyd_child(parent); node; node = node->next, position++) {
        if (!node->schema)
            continue;
        index->children[position].node = node;
        hash_table_add(&index->table, &index->children[position].link, hash_of(node));
        if (!position || node->prev->schema != node->schema)
            ARRAY_APPEND(index->firsts, index->first_count, index->first_room, node);
    }
}

void child_indexes_make(struct lyd_node *tree)
{
    size_t count = 0;
    for (struct lyd_node *child = lyd_child(tree); child; child = child->next, count++)
        child_indexes_make(child);
    if (count >= CHILD_INDEX_FROM)
        add_index(tree, count);
}

bool child_indexes_exist(const struct lyd_node *tree)
{
    for (const struct lyd_node *child = lyd_child(tree); child; child = child->next)
        if (child_indexes_exist(child))
            return true;
    return child_index_of(tree);
}

void child_indexes_free(struct lyd_node *tree)
{
    struct child_index *index = (struct child_index *)child_index_of(tree);
    for (struct lyd_node *child = lyd_child(tree); child; child = child->next)
        child_indexes_free(child);
    if (!index)
        return;
    hash_table_clear(&index->table);
    free(index->firsts);
    free(index);
}

const struct child_index *child_index_of(const struct lyd_node *parent)
{
    const struct lyd_node *bearer = bearer_of(parent);
    if (!bearer || !parent->schema || ((const struct lyd_node_inner *)parent)->children_ht)
        return NULL;
    return bearer->priv;
}

const struct lyd_node *child_index_first(const struct child_index *index, const char *name,
                                         size_t length)
{
    for (size_t i = 0; i < index->first_count; i++) {
        const char *own = index->firsts[i]->schema->name;
        if (!strncmp(own, name, length) && !own[length])
            return index->firsts[i];
    }
    return NULL;
}

static bool is_twin(const void *thing, const void *key)
{
    const struct lyd_node *node = ((const struct indexed_child *)thing)->node, *other = key;
    return node->schema == other->schema &&
           (!(node->schema->nodetype & (LYS_LIST | LYS_LEAFLIST)) ||
            !lyd_compare_single(node, other, 0));
}

static const struct indexed_child *find(const struct child_index *index,
                                        const struct lyd_node *node)
{
    return hash_table_find(&index->table, hash_of(node), is_twin, node);
}

const struct lyd_node *child_index_twin(const struct child_index *index,
                                        const struct lyd_node *node)
{
    const struct indexed_child *found = find(index, node);
    return found ? found->node : NULL;
}

static bool has_keys(const struct lyd_node *node, const char *const *keys)
{
    if (node->schema->nodetype == LYS_LEAFLIST)
        return !strcmp(lyd_get_value(node), *keys);
    for (const struct lyd_node *key = lyd_child(node); *keys; key = key->next, keys++)
        if (!is_key(key) || strcmp(lyd_get_value(key), *keys) != 0)
            return false;
    return true;
}

static bool is_wanted(const void *thing, const void *key)
{
    const struct lyd_node *node = ((const struct indexed_child *)thing)->node;
    const struct wanted *wanted = key;
    return node->schema == wanted->list && has_keys(node, wanted->keys);
}

const struct lyd_node *child_with_keys(const struct lyd_node *first, const char *const *keys)
{
    const struct child_index *index = first ? child_index_of(lyd_parent(first)) : NULL;
    if (index) {
        uint64_t hash = (uintptr_t)first->schema;
        for (const char *const *key = keys; *key; key++)
            hash = hash_text(hash, *key);
        const struct indexed_child *found =
            hash_table_find(&index->table, hash, is_wanted, &(struct wanted){first->schema, keys});
        return found ? found->node : NULL;
    }
    for (const struct lyd_node *node = first; node && node->schema == first->schema;
         node = node->next)
        if (has_keys(node, keys))
            return node;
    return NULL;
}

bool child_precedes(const struct lyd_node *node, const struct lyd_node *sibling)
{
    const struct child_index *index = child_index_of(lyd_parent(node));
    if (index)
        return find(index, node) < find(index, sibling);
    do
        node = node->next;
    while (node && node != sibling);
    return node;
}
