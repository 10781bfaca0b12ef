/*
 * Give a list entry the type that it is named after.
 */
#include "cli/grammar/implied_type.h"

#include "cli/grammar/place.h"

/* A type that the user has not given has this address in `priv`. */
static char implied;

/* Return an entry's child that belongs to a mandatory choice, or NULL. */
static struct lyd_node *type_of(const struct lyd_node *entry)
{
    struct lyd_node *child = lyd_child(entry);
    while (child && !(child->schema && place_is_case(child->schema)))
        child = child->next;
    return child;
}

static const struct lysc_node *named_type(const struct lyd_node *entry)
{
    const struct place place = {.ctx = LYD_CTX(entry), .in = entry->schema};
    return place_named_case(&place, lyd_get_value(lyd_child(entry)));
}

/* Return whether an entry has a child with an operation of NETCONF, such as "remove". */
static bool has_operation(const struct lyd_node *entry)
{
    const struct lyd_node *child = lyd_child(entry);
    while (child && child->schema && !child->meta)
        child = child->next;
    return child;
}

void implied_type_entries(const struct lyd_node *edit, struct ly_set *entries)
{
    for (const struct lyd_node *node = edit; node; node = node->next) {
        if (!node->schema || node->meta) /* An operation such as "remove" is exact. */
            continue;
        const struct lyd_node *type = type_of(node);
        if (node->schema->nodetype == LYS_LIST && (!type || type->priv == &implied) &&
            named_type(node) && !has_operation(node) && ly_set_add(entries, (void *)node, 1, NULL))
            out_of_memory();
        implied_type_entries(lyd_child(node), entries);
    }
}

static enum outcome add_type(struct lyd_node *entry, struct error *err)
{
    const struct lysc_node *type = named_type(entry);
    struct lyd_node *made;
    if (lyd_new_inner(entry, type->module, type->name, 0, &made))
        return fail_memory(err);
    made->priv = &implied;
    return DONE;
}

enum outcome implied_type_add(struct lyd_node *tree, struct error *err)
{
    struct ly_set entries = {0};
    enum outcome outcome = DONE;
    implied_type_entries(tree, &entries);
    for (uint32_t i = 0; outcome == DONE && i < entries.count; i++)
        if (!type_of(entries.dnodes[i]))
            outcome = add_type(entries.dnodes[i], err);
    ly_set_erase(&entries, NULL);
    return outcome;
}

/* Return the container or entry of `tree` that has the same path as `node`, or NULL. */
static struct lyd_node *find_twin(const struct lyd_node *tree, const struct lyd_node *node)
{
    struct lyd_node *twin = NULL;
    if (lyd_parent(node))
        tree = lyd_child(find_twin(tree, lyd_parent(node)));
    if (tree)
        lyd_find_sibling_first(tree, node, &twin);
    return twin;
}

enum outcome implied_type_settle(const struct lyd_node *edit, const struct ly_set *entries,
                                 const struct lyd_node *present, struct lyd_node **copy,
                                 struct error *err)
{
    enum outcome outcome = DONE;
    if (lyd_dup_siblings(edit, NULL, LYD_DUP_RECURSIVE | LYD_DUP_WITH_FLAGS, copy))
        return fail_memory(err);
    for (uint32_t i = 0; outcome == DONE && i < entries->count; i++) {
        struct lyd_node *entry = find_twin(*copy, entries->dnodes[i]);
        lyd_free_tree(type_of(entry));
        if (entry && !type_of(find_twin(present, entry)))
            outcome = add_type(entry, err);
    }
    return outcome;
}
