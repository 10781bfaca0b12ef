/*
 * Reduce a reply to the leaf that a command names.
 */
#include "cli/configure/named_leaf.h"

#include <string.h>

#include "cli/grammar/place.h"
#include "cli/grammar/value.h"
#include "cli/terminal.h"

/* Free all children of a node except its keys and the leaf. Return whether it has the leaf. */
static bool drop_others(struct lyd_node *parent, const struct lysc_node *leaf)
{
    struct lyd_node *child, *next;
    LY_LIST_FOR_SAFE(lyd_child_no_keys(parent), next, child)
    {
        if (strcmp(LYD_NAME(child), leaf->name) != 0 || child->flags & LYD_DEFAULT)
            lyd_free_tree(child);
    }
    return lyd_child_no_keys(parent);
}

static void tell_unset(const struct lysc_node *leaf)
{
    const struct place place = {.ctx = leaf->module->ctx, .in = lysc_data_parent(leaf)};
    AUTO_FREE char *preset = value_default(leaf);
    terminal_error("'%s' is not set in '%s'%s%s", leaf->name, place_called(&place),
                   preset ? "; its default is " : "", preset ? preset : "");
}

void named_leaf_keep(const struct lyd_node *path, const struct path_end *end,
                     struct lyd_node **tree)
{
    struct lyd_node *parent = NULL, *siblings = *tree;
    /* No default applies below a missing list entry or presence container. */
    bool applies = true;
    for (; path; path = lyd_child_no_keys(path)) {
        parent = NULL;
        if (siblings)
            lyd_find_sibling_first(siblings, path, &parent);
        applies = applies && (parent || lysc_is_np_cont(path->schema));
        siblings = lyd_child(parent);
    }
    if (end->has_more)
        terminal_error("the words after '%s' are ignored", end->leaf->name);
    if (drop_others(parent, end->leaf))
        return;
    lyd_free_all(*tree);
    *tree = NULL;
    if (applies)
        tell_unset(end->leaf);
    else
        terminal_error("nothing is configured there");
}
