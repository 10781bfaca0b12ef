#include "cli/grammar/rename.h"

#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/grammar/line.h"
#include "cli/grammar/place.h"
#include "cli/grammar/value.h"

#define SERVER "/noria-virtual-server:virtual-servers/virtual-server"
#define VRRP "/noria-vrrp:vrrp/"
#define NACM "/ietf-netconf-acm:nacm/"
#define PATH_SIZE 256

/*
 * For each YANG list, whether its entries can be renamed. Lists are matched by glob patterns on
 * their schema paths, and the first matching row is used.
 */
static const struct {
    const char *pattern;
    /* Why a rename is rejected, with advice. NULL if the entries can be renamed. */
    const char *obstacle;
} lists[] = {
    {SERVER, NULL},
    {SERVER "/member", NULL},
    {SERVER "/*/check", NULL},
    {VRRP "instance", NULL},
    {VRRP "sync-group", NULL},
    {VRRP "track-group", NULL},
    {VRRP "file", NULL},
    {"/noria-metrics:metrics/threshold", NULL},
    {"/noria-mail:mail/recipient", NULL},
    {"/noria-agent:snmp-agent/view", NULL},
    {"/noria-agent:snmp-agent/target", NULL},
    {NACM "rule-list*", NULL},
    {VRRP "*", "keepalived would begin it anew, and the instances that track it could give their "
               "addresses up. Add one with the new name, let them track that, and delete the old "
               "one, each in a commit of its own"},
    {"/noria-volume:*/resource/service",
     "the service would stop and start again. Delete it and add it, when it may pause"},
    {"/noria-volume:*", "DRBD knows its resources and nodes by name, so the volume would go down. "
                        "Add a volume with the new name on other disks, copy the data, and then "
                        "delete the old one"},
    {"/noria-storage:*", "the agent would take the old one for removed, and make an empty new one. "
                         "Add one with the new name, copy the data, and then delete the old one"},
    {"/noria-cluster:*", "the cluster stops what a commit removes, and starts what it adds. Change "
                         "the name with 'noria edit cluster' when the service may pause; the "
                         "commit says what it would stop, and asks"},
    {"/noria-compute:*", "Slurm knows its nodes and partitions by name, and their jobs would end. "
                         "Add one with the new name, and delete the old one when it has no job"},
    {"/noria-director:*", "its drain would end, and its routes and rules would be made anew. Hand "
                          "the node's services over, and change the name with 'noria edit'"},
    {"/noria-device-group:*", "a member keeps its name. Let it leave the group, and join again"},
    {"*/user", "its owner logs in by that name. Add a user with the new name, and delete the old "
               "one when nobody uses it"},
    {"*", "its name is a setting, or is known outside the configuration. Add one with the new "
          "name, and delete the old one"},
};

/*
 * Maps a list to the metrics that are measured on its entries. A threshold on such a metric names
 * its resource by a string that begins with the entry's name, and so must follow a rename.
 */
static const struct {
    const char *list, *metrics;
} measured[] = {
    {SERVER, "virtual-server-*"},
    {SERVER, "real-server-*"},
    {SERVER, "announce-*"},
    {SERVER, "packet-filter-*"},
    {VRRP "instance", "vrrp-instance-*"},
};

struct renaming {
    const struct lysc_node *list;
    char list_path[PATH_SIZE];
    const char *from, *to;
    struct line moved; /* The old and the new path of each node whose path has changed. */
    bool failed;
};

static bool is_called(const struct lyd_node *node, const char *name)
{
    return node && node->schema && !strcmp(node->schema->name, name);
}

static const char *name_of(const struct lyd_node *entry)
{
    return lyd_get_value(lyd_child(entry));
}

const struct lyd_node *rename_end_of(const struct lyd_node *place)
{
    while (lyd_child_no_keys(place))
        place = lyd_child_no_keys(place);
    return place;
}

/* Changing names in the tree. */

static void note_path(struct renaming *renaming, const struct lyd_node *node)
{
    char *path = lyd_path(node, LYD_PATH_STD, NULL, 0);
    renaming->failed |= !path || line_add(&renaming->moved, path, NULL) != DONE;
    free(path);
}

static void set_name(struct renaming *renaming, struct lyd_node *leaf)
{
    const struct lyd_node *named = lysc_is_key(leaf->schema) ? lyd_parent(leaf) : leaf;
    note_path(renaming, named);
    renaming->failed |= lyd_change_term(leaf, renaming->to) != LY_SUCCESS;
    note_path(renaming, named);
}

/*
 * If a leaf's value begins with 'from', followed by the separator or the end, replace that prefix
 * with 'to'.
 */
static void replace_start(struct renaming *renaming, struct lyd_node *leaf, const char *from,
                          const char *to, char separator)
{
    const char *value = lyd_get_value(leaf);
    const size_t length = strlen(from);
    char *changed;
    if (strncmp(value, from, length) != 0 || (value[length] && value[length] != separator))
        return;
    if (asprintf(&changed, "%s%s", to, value + length) < 0)
        changed = NULL;
    renaming->failed |= !changed || lyd_change_term(leaf, changed) != LY_SUCCESS;
    free(changed);
}

/* Finding and updating the references to a renamed entry. */

static bool refers_to(const struct lysc_node *leaf, const struct lysc_node *list)
{
    if (!leaf || !(leaf->nodetype & LYD_NODE_TERM))
        return false;
    const struct lysc_type_leafref *type =
        (const struct lysc_type_leafref *)((const struct lysc_node_leaf *)leaf)->type;
    struct ly_set *atoms = NULL;
    /*
     * noria-mail uses plain strings, not leafrefs, because a recipient may name an entry that does
     * not exist yet.
     */
    if (type->basetype != LY_TYPE_LEAFREF)
        return !strcmp(leaf->module->name, "noria-mail") && !strcmp(leaf->name, list->name);
    const bool refers =
        !lys_find_expr_atoms(leaf, leaf->module, type->path, type->prefixes, 0, &atoms) &&
        ly_set_contains(atoms, (void *)place_key(list, 0), NULL);
    ly_set_free(atoms, NULL);
    return refers;
}

static const char *sibling_value(const struct lyd_node *leaf, const char *name)
{
    const struct lyd_node *sibling = lyd_child(lyd_parent(leaf));
    while (sibling && !is_called(sibling, name))
        sibling = sibling->next;
    return sibling ? lyd_get_value(sibling) : "";
}

/*
 * Return the schema node of the leaf that a value is meant for. A member-value entry overrides
 * another leaf on one group member, so return that other leaf for it.
 */
static const struct lysc_node *meant_leaf(const struct lyd_node *leaf)
{
    return is_called(leaf, "value") && is_called(lyd_parent(leaf), "member-value")
               ? lys_find_path(LYD_CTX(leaf), NULL, sibling_value(leaf, "path"), 0)
               : leaf->schema;
}

static void follow_name(struct renaming *renaming, struct lyd_node *leaf)
{
    if (!strcmp(lyd_get_value(leaf), renaming->from) && refers_to(meant_leaf(leaf), renaming->list))
        set_name(renaming, leaf);
    if (!is_called(leaf, "resource") || !is_called(lyd_parent(leaf), "threshold"))
        return;
    for (size_t i = 0; i < sizeof(measured) / sizeof(*measured); i++)
        if (!strcmp(measured[i].list, renaming->list_path) &&
            !fnmatch(measured[i].metrics, sibling_value(leaf, "metric"), 0))
            replace_start(renaming, leaf, renaming->from, renaming->to, ' ');
}

/*
 * Update a leaf named "path" if it points to a renamed node. Such leaves are in access control
 * rules, and in the per-member settings of a device group.
 */
static void follow_paths(struct renaming *renaming, struct lyd_node *leaf)
{
    for (size_t i = 0; is_called(leaf, "path") && i + 1 < renaming->moved.count; i += 2)
        replace_start(renaming, leaf, renaming->moved.list[i], renaming->moved.list[i + 1], '/');
}

/*
 * Call a function for each leaf and leaf-list value in 'first', its following siblings, and their
 * descendants.
 */
static void each_leaf(struct renaming *renaming, struct lyd_node *first,
                      void (*function)(struct renaming *renaming, struct lyd_node *leaf))
{
    for (struct lyd_node *node = first, *next; node; node = next) {
        /* Get the next node first: libyang 3 moves a list entry when its key changes. */
        next = node->next;
        if (node->schema && node->schema->nodetype & LYD_NODE_TERM)
            function(renaming, node);
        else
            each_leaf(renaming, lyd_child(node), function);
    }
}

/*
 * Health checks. A real server's check overrides the virtual server's check of the same name, so
 * both are renamed together.
 */

static bool is_check_name(const struct lyd_node *leaf, const char *name)
{
    return is_called(lyd_parent(leaf), "check") && lysc_is_key(leaf->schema) &&
           !strcmp(lyd_get_value(leaf), name);
}

static void rename_check(struct renaming *renaming, struct lyd_node *leaf)
{
    if (is_check_name(leaf, renaming->from))
        set_name(renaming, leaf);
}

static bool has_check(const struct lyd_node *node, const char *name)
{
    while (node && !(node->schema && is_check_name(node, name)) &&
           !has_check(lyd_child(node), name))
        node = node->next;
    return node;
}

/*
 * Find the real server or virtual server in which all checks with this check's name must be renamed
 * together.
 * @param[out] taken Whether a check there already has the new name.
 * @return The first child of that server.
 */
static struct lyd_node *scope_of_check(const struct lyd_node *check, const char *new_name,
                                       bool *taken)
{
    struct lyd_node *owner = lyd_parent(lyd_parent(check)), *shared = NULL;
    if (is_called(owner, "real-server"))
        shared = lyd_child(lyd_parent(owner));
    while (shared && !is_called(shared, "health"))
        shared = shared->next;
    if (has_check(lyd_child(shared), name_of(check)))
        owner = lyd_parent(owner);
    *taken = has_check(lyd_child(owner), new_name) || has_check(lyd_child(shared), new_name);
    return lyd_child(owner);
}

/* Renaming the entry itself. */

static enum outcome check_list(const struct renaming *renaming, const struct lyd_node *entry,
                               struct error *err)
{
    size_t row = 0;
    if (place_keys(entry->schema) != 1 || !is_called(lyd_child(entry), "name") ||
        place_is_secret(entry->schema))
        return refuse(
            err, TAG_INVALID_VALUE, NULL,
            "A %s has no name that could change: add the new one, and delete the old one.",
            entry->schema->name);
    while (fnmatch(lists[row].pattern, renaming->list_path, 0))
        row++;
    if (!lists[row].obstacle)
        return DONE;
    return refuse(err, TAG_OPERATION_NOT_SUPPORTED, NULL, "The %s '%s' is not renamed: %s.",
                  entry->schema->name, renaming->from, lists[row].obstacle);
}

static bool has_sibling(const struct lyd_node *entry, const char *name)
{
    const struct lyd_node *sibling = lyd_first_sibling(entry);
    while (sibling && (sibling->schema != entry->schema || strcmp(name_of(sibling), name) != 0))
        sibling = sibling->next;
    return sibling;
}

static enum outcome rename_found(struct renaming *renaming, struct lyd_node *tree,
                                 struct lyd_node *entry, struct error *err)
{
    bool taken = has_sibling(entry, renaming->to);
    struct lyd_node *checks =
        !taken && is_called(entry, "check") ? scope_of_check(entry, renaming->to, &taken) : NULL;
    if (taken)
        return refuse(err, TAG_DATA_EXISTS, NULL, "There is a %s '%s' already.",
                      entry->schema->name, renaming->to);
    if (checks)
        each_leaf(renaming, checks, rename_check);
    else
        set_name(renaming, lyd_child(entry));
    each_leaf(renaming, tree, follow_name);
    each_leaf(renaming, tree, follow_paths);
    return renaming->failed ? fail(err, TAG_OPERATION_FAILED, NULL, "Cannot rename the %s '%s'.",
                                   entry->schema->name, renaming->from)
                            : DONE;
}

enum outcome rename_entry(struct lyd_node *tree, const struct lyd_node *place, const char *name,
                          struct error *err)
{
    const struct lyd_node *named = rename_end_of(place);
    if (!named || !named->schema || named->schema->nodetype != LYS_LIST)
        return refuse(err, TAG_MISSING_ELEMENT, NULL,
                      "Name an entry and its new name, as in 'noria rename virtual-server OLD "
                      "NEW'.");
    struct renaming renaming = {.list = named->schema, .from = name_of(named)};
    struct lyd_node *entry = NULL;
    char *value = NULL, *path = lyd_path(named, LYD_PATH_STD, NULL, 0);
    lysc_path(named->schema, LYSC_PATH_DATA, renaming.list_path, sizeof(renaming.list_path));
    enum outcome outcome = path ? check_list(&renaming, named, err) : fail_memory(err);
    if (outcome == DONE && (!tree || lyd_find_path(tree, path, 0, &entry)))
        outcome = refuse(err, TAG_DATA_MISSING, NULL, "There is no %s '%s'.", named->schema->name,
                         renaming.from);
    if (outcome == DONE)
        outcome = value_check(place_key(named->schema, 0), name, &value, err);
    renaming.to = value;
    if (outcome == DONE && entry && value)
        outcome = rename_found(&renaming, tree, entry, err);
    line_clear(&renaming.moved);
    free(value);
    free(path);
    return outcome;
}
