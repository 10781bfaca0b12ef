/*
 * Lists how a node's configuration differs from the device group's when the node joins the group or
 * syncs from a member. It also creates the per-member overrides that let a joining node keep its
 * own values.
 */
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/edit.h"
#include "agent/datastore/lookup.h"
#include "agent/datastore/member_rows.h"
#include "agent/datastore/merge.h"
#include "agent/replica/internal.h"
#include "agent/schema/secret_keys.h"
#include "base/array.h"
#include "base/cleanup_tree.h"
#include "base/string_match.h"

#define DEVICE_GROUP "/noria-device-group:device-group"
#define USERS "/noria-agent:netconf-server/user"
#define ACCESS "/ietf-netconf-acm:nacm"

struct comparison {
    const struct effective_view *view;
    const struct snapshot *own, *group;
    enum group_take take;
    const char *there; /* "in the group", or "on alpha" */
    /* The phrase that says which value wins, such as "this node takes the group's". */
    const char *result;
    bool syncs;
    struct entry **puts; /* the entries to add; holds one reference to each */
    size_t put_count, put_room;
    struct text *lines;
    size_t line_count;
    /*
     * In the current configuration entry, the joining node takes the group's values and gets no
     * overrides.
     */
    bool follows;
    /*
     * A data node that only the joining host has was copied into the group's version of the entry.
     */
    bool copied;
    bool failed;
};

static char *path_of(const struct lyd_node *node)
{
    return allocated(lyd_path(node, LYD_PATH_STD, NULL, 0));
}

static void report(struct comparison *comparison, const struct lyd_node *node, const char *format,
                   ...) __attribute__((format(printf, 3, 4)));

static void report(struct comparison *comparison, const struct lyd_node *node, const char *format,
                   ...)
{
    va_list arguments;
    va_start(arguments, format);
    AUTO_FREE char *text = xvformat(format, arguments);
    va_end(arguments);
    comparison->line_count++;
    const bool row = node->schema->nodetype == LYS_LIST &&
                     !strcmp(node->schema->module->name, "noria-group-sync");
    AUTO_FREE char *path = row ? xstrdup(leaf_value(node, "path")) : path_of(node);
    secret_keys_remove(path);
    for (char *at = text; (at = strpbrk(at, "\n\t"));)
        *at = ' ';
    text_printf(comparison->lines, "%s\t%s\n", path, text);
}

/*
 * Add an entry to comparison->puts, and take over its reference. A NULL entry marks the comparison
 * as failed.
 */
static void put(struct comparison *comparison, struct entry *entry)
{
    if (entry)
        ARRAY_APPEND(comparison->puts, comparison->put_count, comparison->put_room, entry);
    else
        comparison->failed = true;
}

/*
 * Create a per-member override for a data node. If `list` is MEMBER_VALUES, the override gives
 * `member` its own value. If `list` is PLACEMENTS, it restricts the node to certain members,
 * including `member`.
 * @param only_if_placed Only add `member` to a placement that the group already has, and create no
 *     new one.
 */
static void add_row(struct comparison *comparison, const char *member, const char *list,
                    const struct lyd_node *node, const char *value, bool only_if_placed)
{
    const struct unit *unit = schema_unit_find(comparison->view->schema, list);
    const bool places = !strcmp(list, PLACEMENTS);
    AUTO_FREE char *path = path_of(node);
    struct lyd_node *tree = NULL, *row = NULL;
    struct entry *entry = NULL;
    bool made = !lyd_new_inner(NULL, unit->top->module, unit->top->name, 0, &tree) &&
                !lyd_new_list(tree, NULL, unit->list->name, 0, &row, path, member);
    AUTO_FREE char *key = made ? entry_key_of(row) : NULL;
    const struct entry *present =
        key && places ? snapshot_find(comparison->group, unit, key) : NULL;
    bool named = false;
    CHILDREN(present ? present->node : NULL, "member", other) {
        named = named || !strcmp(lyd_get_value(other), member);
        made = made && !lyd_new_term(row, NULL, "member", lyd_get_value(other), 0, NULL);
    }
    if (places || value)
        made = made && (named || !lyd_new_term(row, NULL, places ? "member" : "value",
                                               places ? member : value, 0, NULL));
    if (made && key && (named || (only_if_placed && !present))) {
        lyd_free_all(tree);
    } else if (made && key) {
        entry_new(unit, tree, NULL, &entry, NULL);
        put(comparison, entry);
    } else {
        lyd_free_all(tree);
        comparison->failed = true;
    }
}

/*
 * Whether a data node is a secret or has a secret key in its path. A per-member override must not
 * refer to such a node.
 */
static bool is_secret(const struct lyd_node *node)
{
    AUTO_FREE char *path = path_of(node);
    const size_t length = strlen(path);
    secret_keys_remove(path);
    return strlen(path) != length || schema_is_marked(node->schema, "default-deny-all");
}

/*
 * Return a leaf's value for display. An identity is shown without its module, as a user types it.
 */
static const char *shown_value(const struct lyd_node *leaf)
{
    if (!leaf)
        return "not set";
    const struct lyd_value *value = &((const struct lyd_node_term *)leaf)->value;
    if (value->realtype->basetype == LY_TYPE_IDENT)
        return value->ident->name;
    return *lyd_get_value(leaf) ? lyd_get_value(leaf) : edit_exists(leaf) ? "''" : "not set";
}

static void compare_leaf(struct comparison *comparison, const struct lyd_node *own,
                         const struct lyd_node *theirs)
{
    const struct lyd_node *any = own ? own : theirs;
    if (own && theirs && !strcmp(lyd_get_value(own), lyd_get_value(theirs)))
        return;
    if (!edit_exists(own) && !edit_exists(theirs))
        return;
    if (is_secret(any)) {
        report(comparison, any, "differs, and is a secret: %s", comparison->result);
        return;
    }
    const bool keeps = comparison->take == GROUP_TAKE_BOTH && !comparison->follows;
    report(comparison, any, "is %s here and %s %s: %s", shown_value(own),
           shown_value(edit_exists(theirs) ? theirs : NULL), comparison->there,
           keeps ? "this node keeps its value" : comparison->result);
    if (keeps)
        add_row(comparison, comparison->view->member, MEMBER_VALUES, any,
                edit_exists(own) ? lyd_get_value(own) : NULL, false);
}

static void compare_group_only(struct comparison *comparison, const struct lyd_node *node)
{
    AUTO_FREE char *path = path_of(node);
    if (comparison->take == GROUP_TAKE_NODE)
        report(comparison, node, "is only in the group: all members lose it");
    else if (!member_is_left_out(comparison->view->schema, comparison->group, path,
                                 comparison->view->member))
        report(comparison, node, "is only %s: this node gets it", comparison->there);
    else if (comparison->syncs)
        report(comparison, node, "is only %s: this node gets it for other members",
               comparison->there);
}

/*
 * Report a data node that only this member has. Return whether to add it to the group's
 * configuration.
 */
static bool compare_own_only(struct comparison *comparison, const struct lyd_node *node,
                             bool placed)
{
    if (comparison->take != GROUP_TAKE_BOTH) {
        report(comparison, node, "is only here: %s",
               comparison->take == GROUP_TAKE_GROUP ? "it is dropped" : "all members get it");
        return false;
    }
    const bool secret = is_secret(node);
    report(comparison, node,
           secret ? "is only here, and cannot differ by member: all members get it"
                  : "is only here: it stays on this node alone");
    if (!secret && placed)
        add_row(comparison, comparison->view->member, PLACEMENTS, node, NULL, false);
    return true;
}

/*
 * Compare the children of two data nodes recursively.
 * @param theirs The group's version of the data node. It receives copies of the children that only
 *     `own` has.
 */
static void compare_children(struct comparison *comparison, const struct lyd_node *own,
                             struct lyd_node *theirs)
{
    struct lyd_node *child;
    LY_LIST_FOR(lyd_child(theirs), child)
    {
        if (edit_twin(child, own))
            continue;
        if (child->schema->nodetype == LYS_LEAF)
            compare_leaf(comparison, NULL, child);
        else if (edit_exists(child))
            compare_group_only(comparison, child);
    }
    LY_LIST_FOR(lyd_child(own), child)
    {
        struct lyd_node *twin = edit_twin(child, theirs);
        const bool copies =
            !twin && edit_exists(child) && child->schema->nodetype != LYS_LEAF &&
            (lysc_is_np_cont(child->schema) || compare_own_only(comparison, child, true));
        const uint32_t depth = lysc_is_np_cont(child->schema) ? 0 : LYD_DUP_RECURSIVE;
        if (copies && lyd_dup_single(child, (struct lyd_node_inner *)theirs,
                                     depth | LYD_DUP_WITH_FLAGS, &twin))
            comparison->failed = true;
        comparison->copied = comparison->copied || (copies && depth);
        if (child->schema->nodetype == LYS_LEAF)
            compare_leaf(comparison, child, twin);
        else if (twin && !(copies && depth) && (child->schema->nodetype & LYD_NODE_INNER))
            compare_children(comparison, child, twin);
    }
}

static void compare_entries(struct comparison *comparison, const struct entry *own,
                            const struct entry *theirs)
{
    struct lyd_node *mine = NULL, *tree = NULL;
    struct entry *entry = NULL;
    if (!merge_node_differs(own, theirs, NULL)) {
        put(comparison, entry_ref(own));
        return;
    }
    const char *text = entry_text(own);
    const size_t line_count = comparison->line_count;
    comparison->follows = (text && !*text) || !strcmp(own->unit->path, GROUP_SYNC) ||
                          !strcmp(own->unit->path, DEVICE_GROUP);
    comparison->copied = false;
    if (!entry_copy(own, &mine, NULL) || !entry_copy(theirs, &tree, NULL))
        comparison->failed = true;
    else if (own->unit->list)
        compare_children(comparison, lyd_child(mine), lyd_child(tree));
    else
        compare_children(comparison, mine, tree);
    lyd_free_all(mine);
    if (comparison->line_count == line_count &&
        (comparison->take != GROUP_TAKE_BOTH || !strcmp(own->unit->path, ACCESS)))
        report(comparison, own->node,
               "differs in the order of a list, or in which defaults are set: %s",
               comparison->result);
    if (!comparison->copied) {
        lyd_free_all(tree);
        return;
    }
    entry_new(own->unit, tree, own, &entry, NULL);
    put(comparison, entry);
}

struct words {
    char text[GROUP_MEMBERS_MAX * (GROUP_NAME_SIZE + 2)];
};

static void add_word(struct words *words, const char *word)
{
    const size_t length = strlen(words->text);
    snprintf(words->text + length, sizeof(words->text) - length, "%s%s", length ? ", " : "", word);
}

/*
 * Return the node at a path in a snapshot, or NULL.
 * @param[out] tree Receives a copy of the entry that contains the node, to be freed.
 */
static struct lyd_node *find_node(const struct schema *schema, const struct snapshot *snapshot,
                                  const char *path, struct lyd_node **tree)
{
    const struct entry *entry = entry_at_path(schema, snapshot, path);
    struct lyd_node *node = NULL;
    *tree = NULL;
    return entry && !lyd_dup_single(entry->tree, NULL, LYD_DUP_RECURSIVE, tree) &&
                   !lyd_find_path(*tree, path, 0, &node)
               ? node
               : NULL;
}

/*
 * Return the names of the members that get the data node at `path`, as text for users. `row` is the
 * placement that restricts the node to certain members, or NULL if there is no restriction.
 */
static struct words describe_placement(const struct schema *schema, const struct snapshot *side,
                                       const char *path, const struct entry *row)
{
    struct words words = {""};
    AUTO_TREE struct lyd_node *tree = NULL;
    if (!row)
        add_word(&words, find_node(schema, side, path, &tree) ? "all members" : "no member");
    CHILDREN(row ? row->node : NULL, "member", leaf)
        add_word(&words, lyd_get_value(leaf));
    return words;
}

/*
 * Return the value of a per-member override for display. An identity is shown without its module
 * prefix. `row` is the override, or NULL if the member uses the shared value.
 */
static const char *describe_value(const struct entry *row)
{
    const char *value = row ? leaf_value(row->node, "value") : "the shared value";
    if (!value)
        return "not set";
    if (starts_with(value, "noria-") && strchr(value, ':'))
        return strchr(value, ':') + 1;
    return *value ? value : "''";
}

/*
 * Report a per-member override that differs between this node and the group. In a join, the group's
 * overrides stay and nothing is reported, unless the node's configuration replaces the group's.
 */
static void compare_rows(struct comparison *comparison, const struct change *change)
{
    const struct entry *any = change->after ? change->after : change->before;
    const struct schema *schema = comparison->view->schema;
    if (!any || (!comparison->syncs && comparison->take != GROUP_TAKE_NODE))
        return;
    const char *path = leaf_value(any->node, "path");
    if (!strcmp(change->unit->path, PLACEMENTS))
        report(comparison, any->node, "is for %s here and for %s %s: %s",
               describe_placement(schema, comparison->own, path, change->before).text,
               describe_placement(schema, comparison->group, path, change->after).text,
               comparison->there, comparison->result);
    else
        report(comparison, any->node, "of the member %s is %s here and %s %s: %s",
               leaf_value(any->node, "member"), describe_value(change->before),
               describe_value(change->after), comparison->there, comparison->result);
}

/*
 * Warn about a login user that only the joining node or only the group has. After the join, that
 * user's rights extend to all members.
 */
static void report_user(struct comparison *comparison, const struct change *change)
{
    const struct entry *user = change->before ? change->before : change->after;
    const struct lyd_node *access = lookup_container(
        comparison->view->schema, change->before ? comparison->own : comparison->group, ACCESS);
    struct words groups = {""};
    if (!user || (change->before && change->after) ||
        comparison->take == (change->before ? GROUP_TAKE_GROUP : GROUP_TAKE_NODE))
        return;
    CHILDREN(child_node(access, "groups"), "group", group) {
        CHILDREN(group, "user-name", name)
            if (leaf_is(user->node, "name", lyd_get_value(name)))
                add_word(&groups, leaf_value(group, "name"));
    }
    report(comparison, user->node,
           "has the rights of %s: this user's commits and orders will hold on all members",
           *groups.text ? groups.text : "no group");
}

static void compare_change(struct comparison *comparison, const struct change *change)
{
    const char *among = comparison->view->sharing->rules[change->unit->rank]->among;
    if (member_row_unit(change->unit))
        compare_rows(comparison, change);
    else if (change->before && change->after)
        compare_entries(comparison, change->before, change->after);
    else if (change->after)
        compare_group_only(comparison, change->after->node);
    else if (change->before && compare_own_only(comparison, change->before->node, !among))
        put(comparison, entry_ref(change->before));
    if (!comparison->syncs && !strcmp(change->unit->path, USERS))
        report_user(comparison, change);
}

/*
 * A placement restricts data to certain members. Add the joining node to each of the group's
 * placements whose data the node also has, so that the node keeps that data.
 */
static void join_placements(struct comparison *comparison, const struct snapshot *own)
{
    const struct schema *schema = comparison->view->schema;
    EACH_ENTRY(schema, comparison->group, PLACEMENTS, placement) {
        const char *path = leaf_value(placement->node, "path");
        AUTO_TREE struct lyd_node *tree = NULL;
        const struct lyd_node *node = find_node(schema, own, path, &tree);
        if (node)
            add_row(comparison, comparison->view->member, PLACEMENTS, node, NULL, true);
    }
}

/* Whether the join creates a per-member override with the same key and value as `row`. */
static bool is_made_anew(const struct comparison *comparison, const struct entry *row)
{
    for (size_t i = 0; i < comparison->put_count; i++) {
        const struct entry *made = comparison->puts[i];
        if (made->unit == row->unit && !strcmp(made->key, row->key))
            return same_string(leaf_value(made->node, "value"), leaf_value(row->node, "value"));
    }
    return false;
}

/*
 * Report the per-member overrides left from an earlier member with the joining node's name. A node
 * that replaces a dead member inherits them. But overrides in entries that the node already has
 * would change its configuration, so those are to be deleted: store them in `rows`, and return
 * their number.
 */
static size_t find_old_values(struct comparison *comparison, const struct snapshot *own,
                              const struct entry ***rows)
{
    const struct schema *schema = comparison->view->schema;
    const struct snapshot *group = comparison->group;
    size_t count, found = 0;
    const size_t first = snapshot_range(group, schema_unit_find(schema, MEMBER_VALUES), &count);
    *rows = xcalloc(count, sizeof(const struct entry *));
    for (size_t i = first; i < first + count; i++) {
        const struct lyd_node *row = group->entries[i]->node;
        const char *path = leaf_value(row, "path");
        const struct entry *entry = entry_at_path(schema, own, path);
        const char *text = entry && comparison->take == GROUP_TAKE_BOTH ? entry_text(entry) : NULL;
        if (!leaf_is(row, "member", comparison->view->member) ||
            is_made_anew(comparison, group->entries[i]))
            continue;
        if (text && *text)
            (*rows)[found++] = group->entries[i];
        text_printf(comparison->lines,
                    "%s\thas a value for this node from an earlier membership: %s\n", path,
                    text && *text ? "it is dropped"
                                  : "this node takes it, in place of the shared value");
    }
    return found;
}

static void compare(struct comparison *comparison)
{
    CLEANUP(change_set_free) struct change_set changes = {0};
    change_set_make(comparison->own, comparison->group, &changes);
    for (size_t i = 0; i < changes.count && !comparison->failed; i++)
        compare_change(comparison, &changes.changes[i]);
}

static void clear(struct comparison *comparison)
{
    for (size_t i = 0; i < comparison->put_count; i++)
        entry_unref(comparison->puts[i]);
    free((void *)comparison->puts);
    ly_err_clean(comparison->view->schema->ctx, NULL);
}

enum outcome replica_differences_keep(const struct effective_view *view, const struct snapshot *own,
                                      const struct snapshot *group, enum group_take take,
                                      struct snapshot **target, struct text *lines,
                                      struct error *err)
{
    const bool takes_node = take == GROUP_TAKE_NODE;
    struct comparison comparison = {.view = view,
                                    .own = own,
                                    .group = group,
                                    .take = take,
                                    .there = "in the group",
                                    .result = takes_node ? "all members take this node's"
                                                         : "this node takes the group's",
                                    .lines = lines};
    AUTO_FREE const struct entry **old = NULL;
    compare(&comparison);
    if (take == GROUP_TAKE_BOTH)
        join_placements(&comparison, own);
    const size_t old_count = takes_node ? 0 : find_old_values(&comparison, own, &old);
    if (comparison.failed || lines->failed)
        *target = NULL;
    else if (takes_node)
        *target = snapshot_ref(own);
    else
        *target = snapshot_with(group, comparison.puts, comparison.put_count, old, old_count);
    clear(&comparison);
    return *target ? DONE : fail_memory(err);
}

static void replace_address(void *arg, const struct group_foreign_address *foreign)
{
    struct comparison *comparison = arg;
    const bool joins = !strcmp(foreign->member, comparison->view->member);
    report(comparison, foreign->leaf, "is an address of %s: %s gets %s instead", foreign->owner,
           joins ? "this node" : foreign->member,
           foreign->instead ? foreign->instead : "the default");
    add_row(comparison, foreign->member, MEMBER_VALUES, foreign->leaf, foreign->instead, false);
}

enum outcome replica_differences_own_address(const struct replica *replica, enum group_take take,
                                             struct snapshot **target, struct text *lines,
                                             struct error *err)
{
    struct snapshot *before = *target;
    struct comparison comparison = {.view = replica->view, .group = before, .lines = lines};
    const enum outcome outcome = group_find_foreign_addresses(
        replica->agent->group, before, take == GROUP_TAKE_NODE, replace_address, &comparison, NULL);
    const bool failed = outcome != DONE || comparison.failed;
    if (failed || comparison.put_count) {
        *target =
            failed ? NULL : snapshot_with(before, comparison.puts, comparison.put_count, NULL, 0);
        snapshot_unref(before);
    }
    clear(&comparison);
    return *target ? DONE : fail_memory(err);
}

enum outcome replica_differences_list(const struct effective_view *view, const struct snapshot *own,
                                      const struct snapshot *target, const char *member,
                                      struct text *lines, struct error *err)
{
    char there[GROUP_NAME_SIZE + 4], result[GROUP_NAME_SIZE + 24];
    snprintf(result, sizeof(result), "this node takes %s's", member);
    snprintf(there, sizeof(there), "on %s", member);
    struct comparison comparison = {.view = view,
                                    .own = own,
                                    .group = target,
                                    .take = GROUP_TAKE_GROUP,
                                    .there = there,
                                    .result = result,
                                    .syncs = true,
                                    .lines = lines};
    compare(&comparison);
    clear(&comparison);
    return comparison.failed ? fail_memory(err) : DONE;
}
