#include "cli/grammar/renamed.h"

#include <string.h>

#include "agent/schema/identities.h"
#include "base/array.h"
#include "base/cleanup_tree.h"
#include "cli/grammar/line.h"
#include "cli/grammar/pairs.h"
#include "cli/grammar/rename.h"

/*
 * Each deleted entry is compared with each added sibling. If there are more such pairs than this,
 * the entries are shown as deleted and added.
 */
#define PAIRS_MAX 40000

/* Each rename costs a walk of both trees. Further ones appear as a deletion and an addition. */
#define RENAMES_MAX 50

/* A renamed list entry, in the tree before the rename and in the tree after it. */
struct twins {
    struct lyd_node *old;
    const struct lyd_node *new;
};

/* Return the names of the nodes that identify a list's entries, or NULL if all nodes do. */
static const char *const *identifying_names(const struct lysc_node *list)
{
    static const struct rename_identity identities[] = {IDENTITIES};
    char path[256];
    lysc_path(list, LYSC_PATH_DATA, path, sizeof(path));
    for (size_t i = 0; i < COUNT(identities); i++)
        if (!strcmp(identities[i].unit, path))
            return identities[i].children;
    return NULL;
}

static bool is_compared(const struct lyd_node *node, const char *const *names)
{
    while (names && *names && strcmp(*names, LYD_NAME(node)) != 0)
        names++;
    return node->schema && (!names || *names) && !(node->flags & LYD_DEFAULT) &&
           !lyd_is_default(node);
}

/*
 * Return whether `whole` has all settings of `part`, apart from the keys.
 * @param names The children to compare, or NULL for all.
 */
static bool contains(const struct lyd_node *whole, const struct lyd_node *part,
                     const char *const *names)
{
    for (const struct lyd_node *child = lyd_child_no_keys(part); child; child = child->next) {
        if (!is_compared(child, names))
            continue;
        const bool is_leaf = child->schema->nodetype & LYD_NODE_TERM;
        const struct lyd_node *other = (is_leaf ? pair_same : pair_of)(lyd_child(whole), child);
        if (!other || !contains(other, child, NULL))
            return false;
    }
    return true;
}

/* Collect the list entries among `siblings` that `others` lacks, and that can be renamed. */
static void collect_lone(const struct lyd_node *siblings, const struct lyd_node *others,
                         struct ly_set *lone)
{
    for (const struct lyd_node *node = siblings; node; node = node->next)
        if (node->schema && node->schema->nodetype == LYS_LIST && !pair_of(others, node) &&
            rename_is_possible(node))
            ly_set_add(lone, (void *)node, 1, NULL);
}

/* Search two versions of the same siblings for an entry that has a new name. */
static bool find_among(const struct lyd_node *old, const struct lyd_node *new, struct twins *twins)
{
    struct ly_set deleted = {0}, added = {0};
    bool found = false;
    collect_lone(old, new, &deleted);
    if (deleted.count)
        collect_lone(new, old, &added);
    const bool few = (uint64_t)deleted.count * added.count <= PAIRS_MAX;
    for (uint32_t i = 0; few && !found && i < deleted.count; i++) {
        const char *const *names = identifying_names(deleted.dnodes[i]->schema);
        for (uint32_t j = 0; !found && j < added.count; j++) {
            *twins = (struct twins){deleted.dnodes[i], added.dnodes[j]};
            found = twins->old->schema ==
                        twins->new->schema &&contains(twins->old, twins->new, names) &&
                    contains(twins->new, twins->old, names);
        }
    }
    ly_set_erase(&deleted, NULL);
    ly_set_erase(&added, NULL);
    return found;
}

/* Search siblings and their descendants for an entry that has a new name. */
static bool find(const struct lyd_node *old, const struct lyd_node *new, struct twins *twins)
{
    if (!old || !new)
        return false;
    bool found = find_among(old, new, twins);
    for (const struct lyd_node *node = new; node && !found; node = node->next)
        found = node->schema && lyd_child_no_keys(node) &&
                find(lyd_child(pair_of(old, node)), lyd_child(node), twins);
    return found;
}

/* Give the old entry its new name in `tree`, and write the line. Return whether that was done. */
static bool take(FILE *out, struct lyd_node *tree, const struct twins *twins)
{
    const char *name = lyd_get_value(lyd_child(twins->new));
    AUTO_FREE char *words = rename_words_of(twins->old);
    AUTO_TREE struct lyd_node *place = NULL;
    const bool done = !lyd_dup_single(twins->old, NULL, LYD_DUP_WITH_PARENTS, &place) &&
                      rename_entry(tree, place, name, NULL) == DONE;
    if (done) {
        fprintf(out, "~ %s is renamed to ", words);
        word_write(out, name);
        fputc('\n', out);
    }
    return done;
}

struct lyd_node *renamed_write(FILE *out, const struct lyd_node *old, const struct lyd_node *new)
{
    struct lyd_node *copy = NULL;
    struct twins twins;
    bool any = false;
    if (!find(old, new, &twins) ||
        lyd_dup_siblings(old, NULL, LYD_DUP_RECURSIVE | LYD_DUP_WITH_FLAGS, &copy))
        return NULL;
    /* A rename updates references, so the search starts again after each one. */
    for (int i = 0; i < RENAMES_MAX && find(copy, new, &twins) && take(out, copy, &twins); i++)
        any = true;
    if (any)
        return copy;
    lyd_free_all(copy);
    return NULL;
}
