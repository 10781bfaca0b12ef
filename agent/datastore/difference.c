#include "agent/datastore/difference.h"

#include "agent/datastore/edit.h"
#include "agent/datastore/edit_order.h"
#include "agent/datastore/lookup.h"
#include "agent/datastore/plain.h"

/* NULL for a default. */
static const struct lyd_node *given(const struct lyd_node *node)
{
    return node && !(node->flags & LYD_DEFAULT) ? node : NULL;
}

static const struct lyd_node *first_child(const struct lyd_node *parent,
                                          const struct lysc_node *schema)
{
    /* Two modules may use one name. */
    return given(schema_next_instance(schema, child_node(parent, schema->name)));
}

/*
 * Compare two lists pair by pair, which needs no look-up.
 * @return false, without a call, unless both lists have the same keys in the same order.
 */
static bool compare_pairs(const struct lyd_node *old, const struct lyd_node *new,
                          difference_function *function, void *arg)
{
    const struct lyd_node *a = old, *b = new, *end = new;
    for (; a && b; a = next_of_name(a), b = next_of_name(b)) {
        if (plain_same(a, b))
            continue;
        if (lyd_compare_single(a, b, 0))
            return false;
        end = next_of_name(b);
    }
    if (a || b)
        return false;
    for (; new != end; old = next_of_name(old), new = next_of_name(new))
        difference_each(old, new, function, arg);
    return true;
}

/* Compare the children of one name. */
static void compare_children(const struct lysc_node *schema, const struct lyd_node *before,
                             const struct lyd_node *after, difference_function *function, void *arg)
{
    const struct lyd_node *old = first_child(before, schema), *new = first_child(after, schema),
                          *node;
    while (old && new && plain_same(old, new)) {
        old = next_of_name(old);
        new = next_of_name(new);
    }
    if (schema->nodetype == LYS_LIST && compare_pairs(old, new, function, arg))
        return;
    for (node = old; node; node = next_of_name(node))
        if (!given(edit_twin(node, after)))
            function(arg, node, NULL);
    for (node = new; node; node = next_of_name(node)) {
        const struct lyd_node *twin = given(edit_twin(node, before));
        old = lysc_is_userordered(schema) ? edit_next_kept(old, node) : twin;
        if (twin && twin != old)
            function(arg, twin, node);
        else
            difference_each(twin, node, function, arg);
    }
}

void difference_each(const struct lyd_node *before, const struct lyd_node *after,
                     difference_function *function, void *arg)
{
    const struct lysc_node *schema = NULL;
    before = given(before);
    after = given(after);
    if (before && after ? plain_same(before, after) : before == after)
        return;
    if (!before || !after || !(after->schema->nodetype & LYD_NODE_INNER)) {
        function(arg, before, after);
        return;
    }
    while ((schema = lys_getnext(schema, after->schema, NULL, 0)))
        if (!lysc_is_key(schema))
            compare_children(schema, before, after, function, arg);
}
