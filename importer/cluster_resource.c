/*
 * Helpers for importing the resources of a cluster.
 */
#include <stdlib.h>
#include <string.h>

#include "backends/cluster/pacemaker/cib_read.h"
#include "importer/cluster.h"

static struct lyd_node *find_pair(const struct lyd_node *entry, const char *list, const char *name)
{
    struct lyd_node *child;
    LY_LIST_FOR(lyd_child(entry), child)
    {
        if (!strcmp(child->schema->name, list) && !strcmp(lyd_get_value(lyd_child(child)), name))
            return child;
    }
    return NULL;
}

/*
 * Add a name-value pair to the list `list` below `entry`. A later value for the same name replaces
 * an earlier one.
 */
static bool set_pair(struct import *import, struct place place, struct lyd_node *entry,
                     const char *list, const char *name, const char *value)
{
    struct lyd_node *pair = find_pair(entry, list, name);
    if (!pair)
        pair = import_entry(import, place, entry, list, name, NULL);
    if (!pair)
        return false;
    if (strcmp(list, "secret") ? import_leaf(import, place, pair, "value", value)
                               : import_secret(import, place, pair, "value", value))
        return true;
    if (!import_find(pair, "value"))
        lyd_free_tree(pair);
    return false;
}

bool cluster_option(struct import *import, struct place place, struct lyd_node *entry,
                    const char *name, const char *value)
{
    return set_pair(import, place, entry, "option", name, value);
}

void cluster_parameter(struct import *import, struct place place, struct lyd_node *resource,
                       const char *name, const char *value)
{
    set_pair(import, place, resource, cib_is_secret(name) ? "secret" : "parameter", name, value);
}

/*
 * Return whether a name is already used by a list entry of the cluster, or by a member of a group
 * or a clone. Options and nodes do not count.
 */
static bool is_taken(const struct lyd_node *parent, const char *name)
{
    const struct lyd_node *child;
    LY_LIST_FOR(lyd_child(parent), child)
    {
        const char *list = child->schema->name;
        if (child->schema->nodetype != LYS_LIST || !strcmp(list, "option") || !strcmp(list, "node"))
            continue;
        if (!strcmp(lyd_get_value(lyd_child(child)), name))
            return true;
        if ((!strcmp(list, "group") || !strcmp(list, "clone")) && is_taken(child, name))
            return true;
    }
    return false;
}

char *cluster_new_name(struct import *import, const char *first, const char *second)
{
    /* A name may have 64 characters. Cut it to 56, to leave room for a numeric suffix. */
    AUTO_FREE char *whole = xformat("%s%s%s", first, *second ? "-" : "", second);
    char *base = import_name(whole), *name;
    const struct lyd_node *top = cluster_top(import, (struct place){import_file(import, ""), 1});
    if (strlen(base) > 56)
        base[56] = '\0';
    if (strchr("0123456789", base[0])) {
        char *longer = xformat("_%s", base);
        free(base);
        base = longer;
    }
    name = xstrdup(base);
    for (unsigned number = 2; is_taken(top, name); number++) {
        free(name);
        name = xformat("%s-%u", base, number);
    }
    free(base);
    return name;
}

void cluster_prefer(struct import *import, struct place place, const char *resource,
                    const char *node, const char *score)
{
    AUTO_FREE char *name = cluster_new_name(import, resource, node);
    struct lyd_node *top = cluster_top(import, place);
    struct lyd_node *entry = import_entry(import, place, top, "location", name, NULL);
    if (entry) {
        import_leaf(import, place, entry, "resource", resource);
        import_leaf(import, place, entry, "node", node);
        import_leaf(import, place, entry, "score", score);
    }
}
