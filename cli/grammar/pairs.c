/*
 * Find the corresponding nodes of two trees.
 */
#include "cli/grammar/pairs.h"

struct lyd_node *pair_of(const struct lyd_node *siblings, const struct lyd_node *node)
{
    struct lyd_node *found = NULL;
    if (!siblings)
        return NULL;
    if (node->schema->nodetype & (LYS_LIST | LYS_LEAFLIST))
        lyd_find_sibling_first(siblings, node, &found);
    else
        lyd_find_sibling_val(siblings, node->schema, NULL, 0, &found);
    return found && !(found->flags & LYD_DEFAULT) ? found : NULL;
}

struct lyd_node *pair_same(const struct lyd_node *siblings, const struct lyd_node *node)
{
    struct lyd_node *found = pair_of(siblings, node);
    return found && !lyd_compare_single(found, node, 0) ? found : NULL;
}

bool pair_reordered(const struct lyd_node *siblings, const struct lyd_node *first)
{
    const struct lyd_node *last = NULL;
    if (!lysc_is_userordered(first->schema))
        return false;
    for (const struct lyd_node *node = first; node && node->schema == first->schema;
         node = node->next) {
        const struct lyd_node *other = pair_of(siblings, node), *behind = last;
        if (!other)
            continue;
        while (behind && behind != other && behind->schema == first->schema)
            behind = behind->next;
        if (last && behind != other)
            return true;
        last = other;
    }
    return false;
}
