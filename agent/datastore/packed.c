/*
 * Packed trees. Siblings lie side by side, as they are searched; 'priv' tells them from nodes that
 * were added: it points to the node itself if that owns its value, else to the original.
 */
#include "agent/datastore/packed.h"

#include <stdlib.h>
#include <string.h>

#include "agent/datastore/child_index.h"
#include "agent/datastore/plain.h"
#include "agent/schema/libyang.h"
#include "agent/schema/node_hash.h"

/* After libyang's headers, which it does not include itself. */
#include <libyang/plugins_types.h>

/* A copy in progress. */
struct packer {
    char *at; /* the room that is left */
    const struct lyd_node *const *leaves;
    const struct span *values;
    size_t left; /* of those */
    bool failed;
};

static bool is_term(const struct lyd_node *node)
{
    return node->schema->nodetype & LYD_NODE_TERM;
}

static size_t node_size(const struct lyd_node *node)
{
    return is_term(node) ? sizeof(struct lyd_node_term) : sizeof(struct lyd_node_inner);
}

size_t packed_size(const struct lyd_node *tree)
{
    if (!tree->schema || tree->meta || (tree->schema->nodetype & LYD_NODE_ANY) ||
        child_index_of(tree) ||
        (!tree->priv && tree->schema->nodetype == LYS_LIST && node_hash(tree) != tree->hash))
        return 0;
    size_t size = node_size(tree);
    for (const struct lyd_node *child = lyd_child(tree); child; child = child->next) {
        const size_t more = packed_size(child);
        if (!more)
            return 0;
        size += more;
    }
    return size;
}

/* Give a leaf a value of its own, as lyd_change_term() does. */
static bool store(struct lyd_node_term *leaf, const struct span *text)
{
    const struct lysc_type *type = ((const struct lysc_node_leaf *)leaf->schema)->type;
    struct ly_err_item *why = NULL;
    struct lyd_value value;
    if (type->plugin->store(LYD_CTX(leaf), type, text->text, text->length, 0, LY_VALUE_JSON, NULL,
                            LYD_HINT_DATA, leaf->schema, &value, NULL, &why)) {
        ly_err_free(why);
        return false;
    }
    leaf->value = value;
    leaf->priv = leaf;
    return lyd_get_value(&leaf->node); /* now, so that readers write nothing */
}

/* Whether the last instance so far of a list may follow those before it. */
static bool may_follow(const struct lyd_node *first, const struct lyd_node *node)
{
    const struct lyd_node *before = node;
    while (before != first && (before = before->prev)->schema == node->schema)
        if (before->hash == node->hash || (before == node->prev && !libyang_in_order(before, node)))
            return false;
    return true;
}

static struct lyd_node *pack(struct packer *packer, void *place, const struct lyd_node *original);

static void pack_children(struct packer *packer, const struct lyd_node *original,
                          struct lyd_node_inner *parent)
{
    char *place = packer->at;
    for (const struct lyd_node *child = lyd_child(original); child; child = child->next)
        packer->at += node_size(child);
    parent->child = NULL;
    for (original = lyd_child(original); original && !packer->failed; original = original->next) {
        struct lyd_node *node = pack(packer, place, original), *first = parent->child;
        place += node_size(original);
        node->parent = parent;
        if (!first) {
            parent->child = node;
            continue;
        }
        node->prev = first->prev;
        node->prev->next = first->prev = node;
        if (node->schema->nodetype == LYS_LIST && packer->leaves && !packer->failed)
            packer->failed = !may_follow(first, node);
    }
}

static struct lyd_node *pack(struct packer *packer, void *place, const struct lyd_node *original)
{
    struct lyd_node *node = memcpy(place, original, node_size(original));
    node->next = NULL;
    node->prev = node;
    node->priv = (void *)original;
    if (packer->left && *packer->leaves == original) {
        const struct span *value = packer->values++;
        packer->leaves++;
        packer->left--;
        if (value->text && !store((struct lyd_node_term *)node, value))
            packer->failed = true;
    }
    if (!is_term(node))
        pack_children(packer, original, (struct lyd_node_inner *)node);
    if (node->schema->nodetype == LYS_LIST && packer->leaves && !packer->failed)
        node->hash = node_hash(node);
    return node;
}

struct lyd_node *packed_copy(const struct lyd_node *tree, size_t size,
                             const struct lyd_node *const *leaves, const struct span *values,
                             size_t count)
{
    char *block = malloc(size);
    if (!block)
        return NULL;
    struct packer packer = {
        .at = block + node_size(tree), .leaves = leaves, .values = values, .left = count};
    struct lyd_node *copy = pack(&packer, block, tree);
    if (!packer.failed)
        return copy;
    packed_free(copy);
    return NULL;
}

static void free_owned(struct lyd_node *node)
{
    struct lyd_node_term *leaf = (struct lyd_node_term *)node;
    struct lyd_node *child, *next;
    if (node->priv == node)
        leaf->value.realtype->plugin->free(LYD_CTX(node), &leaf->value);
    if (is_term(node))
        return;
    plain_node(node); /* libyang makes a hash table when it adds a child */
    LY_LIST_FOR_SAFE(lyd_child(node), next, child)
    {
        if (child->priv)
            free_owned(child);
        else
            lyd_free_tree(child);
    }
}

void packed_free(struct lyd_node *tree)
{
    free_owned(tree);
    free(tree);
}
