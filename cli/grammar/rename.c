#include "cli/grammar/rename.h"

#include <fnmatch.h>
#include <string.h>

#include "base/array.h"
#include "cli/grammar/line.h"
#include "cli/grammar/place.h"
#include "cli/grammar/value.h"
#include "cli/grammar/wording.h"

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
 * The metrics that are measured on the entries of each list. A threshold on such a metric has a
 * leaf "resource", whose value begins with an entry's name. A rename must update that leaf.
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
    AUTO_FREE char *path = allocated(lyd_path(node, LYD_PATH_STD, NULL, 0));
    line_add(&renaming->moved, path);
}

static void set_name(struct renaming *renaming, struct lyd_node *leaf)
{
    const struct lyd_node *named = lysc_is_key(leaf->schema) ? lyd_parent(leaf) : leaf;
    note_path(renaming, named);
    renaming->failed |= lyd_change_term(leaf, renaming->to) != LY_SUCCESS;
    note_path(renaming, named);
}

/*
 * Replace 'from' by 'to' at the start of a leaf's value. The value changes only if it equals
 * 'from', or continues with the separator after 'from'.
 */
static void replace_start(struct renaming *renaming, struct lyd_node *leaf, const char *from,
                          const char *to, char separator)
{
    const char *value = lyd_get_value(leaf);
    const size_t length = strlen(from);
    if (strncmp(value, from, length) != 0 || (value[length] && value[length] != separator))
        return;
    AUTO_FREE char *changed = xformat("%s%s", to, value + length);
    renaming->failed |= lyd_change_term(leaf, changed) != LY_SUCCESS;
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
 * Return the schema node that defines the meaning of a leaf's value. Normally this is the leaf's
 * own schema node. The leaf "value" of a member-value entry overrides a setting on one group
 * member, so the result is then the schema node of the overridden setting.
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
    for (size_t i = 0; i < COUNT(measured); i++)
        if (!strcmp(measured[i].list, renaming->list_path) &&
            !fnmatch(measured[i].metrics, sibling_value(leaf, "metric"), 0))
            replace_start(renaming, leaf, renaming->from, renaming->to, ' ');
}

/*
 * Access control rules and the per-member settings of a device group refer to a node by a leaf
 * named "path". Update such a leaf if the rename has changed the node's path.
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
        /* Get the next node first: libyang 3 moves a list entry when the entry's key changes. */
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

/* For a real server's check, return the first node in the virtual server's "health", or NULL. */
static const struct lyd_node *shared_checks(const struct lyd_node *check)
{
    const struct lyd_node *owner = lyd_parent(lyd_parent(check));
    const struct lyd_node *node = is_called(owner, "real-server") ? lyd_first_sibling(owner) : NULL;
    while (node && !is_called(node, "health"))
        node = node->next;
    return lyd_child(node);
}

/*
 * Find the server in which all checks with the name of `check` must be renamed together. This is
 * the virtual server if the virtual server has a check of that name, and otherwise the real server.
 * @param[out] taken Whether the server or its virtual server has a check called `new_name` already.
 * @return The server's first child node.
 */
static struct lyd_node *scope_of_check(const struct lyd_node *check, const char *new_name,
                                       bool *taken)
{
    struct lyd_node *owner = lyd_parent(lyd_parent(check));
    const struct lyd_node *shared = shared_checks(check);
    if (has_check(shared, name_of(check)))
        owner = lyd_parent(owner);
    *taken = has_check(lyd_child(owner), new_name) || has_check(shared, new_name);
    return lyd_child(owner);
}

/* Renaming the entry itself. */

static bool has_name(const struct lyd_node *entry)
{
    return place_keys(entry->schema) == 1 && is_called(lyd_child(entry), "name") &&
           !place_is_secret(entry->schema);
}

/* Return why the entries of a list are not renamed, or NULL if they can be renamed. */
static const char *obstacle_of(const struct lysc_node *list)
{
    char path[PATH_SIZE];
    size_t row = 0;
    lysc_path(list, LYSC_PATH_DATA, path, sizeof(path));
    while (fnmatch(lists[row].pattern, path, 0))
        row++;
    return lists[row].obstacle;
}

bool rename_is_possible(const struct lyd_node *entry)
{
    return has_name(entry) && !obstacle_of(entry->schema) &&
           !has_check(shared_checks(entry), name_of(entry));
}

static enum outcome check_list(const struct lyd_node *entry, struct error *err)
{
    if (!has_name(entry))
        return refuse(
            err, TAG_INVALID_VALUE, NULL,
            "A %s has no name that could change: add the new one, and delete the old one.",
            entry->schema->name);
    const char *obstacle = obstacle_of(entry->schema);
    return obstacle
               ? refuse(err, TAG_OPERATION_NOT_SUPPORTED, NULL, "The %s '%s' is not renamed: %s.",
                        entry->schema->name, name_of(entry), obstacle)
               : DONE;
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
    AUTO_FREE char *value = NULL, *path = allocated(lyd_path(named, LYD_PATH_STD, NULL, 0));
    lysc_path(named->schema, LYSC_PATH_DATA, renaming.list_path, sizeof(renaming.list_path));
    enum outcome outcome = check_list(named, err);
    if (outcome == DONE && (!tree || lyd_find_path(tree, path, 0, &entry)))
        outcome = refuse(err, TAG_DATA_MISSING, NULL, "There is no %s '%s'.", named->schema->name,
                         renaming.from);
    if (outcome == DONE)
        outcome = value_check(place_key(named->schema, 0), name, &value, err);
    renaming.to = value;
    if (outcome == DONE && entry && value)
        outcome = rename_found(&renaming, tree, entry, err);
    line_clear(&renaming.moved);
    return outcome;
}

char *rename_words_of(const struct lyd_node *entry)
{
    AUTO_FREE char *path = allocated(lyd_path(entry, LYD_PATH_STD, NULL, 0));
    return wording_of_path(path);
}
