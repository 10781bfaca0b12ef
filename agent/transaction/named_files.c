#include "agent/transaction/named_files.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "agent/event/hook_alarm.h"
#include "agent/program/node_file.h"
#include "base/command_line.h"

/* The number of checked values to cache. Thousands of real servers name the same few programs. */
#define KNOWN_MAX 16

/*
 * The leaves that name programs or files in the agent's own YANG modules. A backend lists its
 * leaves in backends/NAME/named_files.c.
 */
static const struct named_leaf mail_leaves[] = {
    {NULL, "program", NAMED_PROGRAM},
    {NULL, "ca-file", NAMED_OWN_FILE},
    {.name = NULL},
};

static const struct named_leaf metrics_leaves[] = {
    {"own-metric", "command", NAMED_PROGRAM},
    {"tls", "certificate", NAMED_OWN_FILE},
    {"tls", "key", NAMED_OWN_FILE},
    {.name = NULL},
};

static const struct named_leaf restconf_leaves[] = {
    {"tls", "certificate", NAMED_OWN_FILE},
    {"tls", "key", NAMED_OWN_FILE},
    {"tls", "client-ca", NAMED_OWN_FILE},
    {.name = NULL},
};

static const struct named_files *const parts[] = {
    &(const struct named_files){"noria-mail", mail_leaves},
    &(const struct named_files){"noria-metrics", metrics_leaves},
    &(const struct named_files){"noria-restconf", restconf_leaves},
    NULL,
};

static enum named_kind find_kind(const struct named_files *const *lists,
                                 const struct lyd_node *node)
{
    for (; *lists; lists++) {
        if (strcmp((*lists)->module, node->schema->module->name) != 0)
            continue;
        for (const struct named_leaf *leaf = (*lists)->leaves; leaf->name; leaf++)
            if (!strcmp(leaf->name, LYD_NAME(node)) &&
                (!leaf->parent || !strcmp(leaf->parent, LYD_NAME(lyd_parent(node)))))
                return leaf->kind;
    }
    return NAMED_NOTHING;
}

/*
 * Return what kind of program or file a configuration node refers to. To save time, the tables are
 * searched only for string leaves whose value starts with a slash.
 */
static enum named_kind kind_of(const struct lyd_node *node)
{
    const struct lysc_node_leaf *leaf = (const struct lysc_node_leaf *)node->schema;
    if (!leaf || leaf->nodetype != LYS_LEAF || node->flags & LYD_DEFAULT ||
        leaf->type->basetype != LY_TYPE_STRING || *lyd_get_value(node) != '/')
        return NAMED_NOTHING;
    const enum named_kind kind = find_kind(named_files_registry, node);
    return kind ? kind : find_kind(parts, node);
}

static bool is_enabled(const struct lyd_node *node)
{
    while (node && !leaf_is(node, "enabled", "false"))
        node = lyd_parent(node);
    return !node;
}

/*
 * Return whether a configuration entry has a leaf at `path` with the same value as `leaf`, and not
 * below a disabled node. `entry` may be NULL.
 */
static bool has_same(const struct entry *entry, const struct lyd_node *leaf, const char *path)
{
    struct lyd_node *found;
    return entry && path && !lyd_find_path(entry->tree, path, 0, &found) &&
           !strcmp(lyd_get_value(found), lyd_get_value(leaf)) && is_enabled(found);
}

/*
 * Return why a file cannot be used, as a phrase to follow its name in a message. Return NULL if it
 * can be used.
 */
static const char *find_fault(enum named_kind kind, const char *file)
{
    struct stat status;
    if (!node_file_stat(file, &status))
        return errno == ENOENT || errno == ENOTDIR ? "does not exist on this node"
               : errno == ETIMEDOUT                ? "is on a file system that does not answer"
                                                   : "cannot be reached on this node";
    if (kind != NAMED_OWN_FILE)
        return S_ISREG(status.st_mode) && status.st_mode & (S_IXUSR | S_IXGRP | S_IXOTH)
                   ? NULL
                   : "is not executable";
    if (S_ISDIR(status.st_mode))
        return "is a folder";
    return access(file, R_OK) ? "is hidden from the agent, as all of /home, /root, /tmp and "
                                "/var/tmp is: put it into /etc/noria"
                              : NULL;
}

/*
 * Refuse a leaf that names an unusable file, unless the leaf is disabled or named that file before
 * the change.
 * @param[out] good Whether the file can be used.
 */
static enum outcome check_leaf(const struct change *change, const struct lyd_node *leaf,
                               enum named_kind kind, bool *good, struct error *err)
{
    const bool split = kind == NAMED_COMMAND || kind == NAMED_HOOK;
    AUTO_FREE char **words = split ? command_line_split(lyd_get_value(leaf), NULL) : NULL;
    const char *file = words ? words[0] : lyd_get_value(leaf);
    /*
     * Do not check a path with a backslash, because keepalived has its own rules for that
     * character.
     */
    const char *fault = split && strchr(file, '\\') ? NULL : find_fault(kind, file);
    AUTO_FREE char *path = fault ? lyd_path(leaf, LYD_PATH_STD, NULL, 0) : NULL;
    *good = !fault;
    if (fault && is_enabled(leaf) && !has_same(change->before, leaf, path))
        return refuse(err, TAG_INVALID_VALUE, path, "The %s %s %s.",
                      kind == NAMED_OWN_FILE ? "file" : "program", file, fault);
    return DONE;
}

/* A cache of the leaves whose files have passed the check. */
struct known {
    const struct lyd_node *leaves[KNOWN_MAX];
    size_t count;
};

static bool is_known(const struct known *known, const struct lyd_node *leaf)
{
    for (size_t i = 0; i < known->count && i < KNOWN_MAX; i++)
        if (known->leaves[i]->schema == leaf->schema &&
            !strcmp(lyd_get_value(known->leaves[i]), lyd_get_value(leaf)))
            return true;
    return false;
}

static enum outcome check_entry(const struct change *change, struct known *known, struct error *err)
{
    const struct lyd_node *node;
    LYD_TREE_DFS_BEGIN(change->after->node, node)
    {
        const enum named_kind kind = kind_of(node);
        bool good = false;
        const enum outcome outcome =
            kind && !is_known(known, node) ? check_leaf(change, node, kind, &good, err) : DONE;
        if (outcome != DONE)
            return outcome;
        if (good)
            known->leaves[known->count++ % KNOWN_MAX] = node;
        LYD_TREE_DFS_END(change->after->node, node);
    }
    return DONE;
}

enum outcome named_files_check(const struct change_set *changes, struct error *err)
{
    struct known known = {0};
    enum outcome outcome = DONE;
    for (size_t i = 0; i < changes->count && outcome == DONE; i++)
        if (changes->changes[i].after)
            outcome = check_entry(&changes->changes[i], &known, err);
    return outcome;
}

static void forget_in_entry(struct agent *agent, const struct change *change)
{
    const struct lyd_node *node;
    LYD_TREE_DFS_BEGIN(change->before->node, node)
    {
        AUTO_FREE char *path =
            kind_of(node) == NAMED_HOOK ? lyd_path(node, LYD_PATH_STD, NULL, 0) : NULL;
        if (path && hook_alarm_is_active(agent, path) && !has_same(change->after, node, path))
            hook_alarm_forget(agent, path);
        LYD_TREE_DFS_END(change->before->node, node);
    }
}

void named_files_forget(struct agent *agent, const struct change_set *changes)
{
    for (size_t i = 0; i < changes->count; i++)
        if (changes->changes[i].before)
            forget_in_entry(agent, &changes->changes[i]);
}
