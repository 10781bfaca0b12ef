/*
 * The end of an import: what the rules of the modules refuse is taken out until nothing is refused.
 */
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/string_match.h"
#include "base/text.h"
#include "importer/import.h"

/* Whether there is data of a schema node, or of something in a choice. */
static bool is_there(const struct lyd_node *parent, const struct lysc_node *wanted)
{
    const struct lyd_node *child;
    LY_LIST_FOR(lyd_child(parent), child)
    {
        for (const struct lysc_node *schema = child->schema; schema && schema != parent->schema;
             schema = schema->parent)
            if (schema == wanted)
                return true;
    }
    return false;
}

static bool is_wanted(const struct lysc_node *schema)
{
    if (schema->nodetype == LYS_LIST)
        return ((const struct lysc_node_list *)schema)->min > 0;
    if (schema->nodetype == LYS_LEAFLIST)
        return ((const struct lysc_node_leaflist *)schema)->min > 0;
    return schema->nodetype & (LYS_LEAF | LYS_CHOICE) && schema->flags & LYS_MAND_TRUE;
}

/* What an instance lacks: a name, or NULL. Of a case that is chosen, what it lacks counts, too. */
static const char *lack_of(const struct lyd_node *node, const struct lysc_node *schema)
{
    const struct lysc_node *child;
    LY_LIST_FOR(lysc_node_child(schema), child)
    {
        if (is_wanted(child) && !is_there(node, child))
            return child->name;
        if (!(child->nodetype & (LYS_CHOICE | LYS_CASE)) || !is_there(node, child))
            continue;
        const char *lack = lack_of(node, child);
        if (lack)
            return lack;
    }
    return NULL;
}

/* Take out what lacks something. @return Whether something was. */
static bool take_out_incomplete(struct import *import, struct lyd_node *node)
{
    struct lyd_node *child, *next;
    bool any = false;
    LY_LIST_FOR_SAFE(lyd_child_no_keys(node), next, child)
    {
        if (child->schema->nodetype & (LYS_CONTAINER | LYS_LIST))
            any |= take_out_incomplete(import, child);
    }
    const char *lack = lack_of(node, node->schema);
    if (!lack || !lyd_parent(node))
        return any;
    const struct lyd_node *key = node->schema->nodetype == LYS_LIST ? lyd_child(node) : NULL;
    import_left(import, import_place(node), "%s%s%s: it lacks %s that could be carried over",
                node->schema->name, key ? " " : "", key ? lyd_get_value(key) : "", lack);
    lyd_free_tree(node);
    return true;
}

static bool take_out_all_incomplete(struct import *import)
{
    struct lyd_node *node;
    bool any = false;
    LY_LIST_FOR(import->tree, node)
    {
        any |= take_out_incomplete(import, node);
    }
    return any;
}

/*
 * Take the same leaf out of the other entries that one place made: a line may make hundreds alike,
 * and each would cost a validation and a message of its own.
 */
static void take_out_alike(struct lyd_node *leaf)
{
    struct lyd_node *entry = lyd_parent(leaf), *other;
    const struct place place = import_place(leaf);
    const char *value = lyd_get_value(leaf);
    if (leaf->schema->nodetype != LYS_LEAF || !entry || entry->schema->nodetype != LYS_LIST)
        return;
    LY_LIST_FOR(lyd_first_sibling(entry), other)
    {
        struct lyd_node *same;
        if (other == entry || other->schema != entry->schema ||
            !(same = import_find(other, leaf->schema->name)) || same->schema != leaf->schema)
            continue;
        const struct place its = import_place(same);
        if (its.file == place.file && its.line == place.line && !strcmp(lyd_get_value(same), value))
            lyd_free_tree(same);
    }
}

/* The node at a path, which ends with a text. */
static struct lyd_node *node_at(const struct import *import, const char *start, const char *ending)
{
    const char *end = start ? strstr(start, ending) : NULL;
    AUTO_FREE char *path = end ? xformat("%.*s", (int)(end - start), start) : NULL;
    struct lyd_node *node = NULL;
    if (path)
        lyd_find_path(import->tree, path, 0, &node);
    return node;
}

static bool is_before(const struct lyd_node *one, const struct lyd_node *other)
{
    const struct place a = import_place(one), b = import_place(other);
    return a.file == b.file && a.line < b.line;
}

/*
 * Of two instances that have the same where that must differ, the later one in the file.
 * @param message 'Unique data leaf(s) "a b" not satisfied in "/m:x[k='1']" and "/m:x[k='2']".'
 * @param[out] why To be freed.
 */
static struct lyd_node *later_alike(const struct import *import, const char *message, char **why)
{
    static const char in[] = "\" not satisfied in \"", and[] = "\" and \"";
    const char *names = strchr(message, '"'), *first = strstr(message, in);
    const char *second = first ? strstr(first + strlen(in), and) : NULL;
    struct lyd_node *one = second ? node_at(import, first + strlen(in), and) : NULL;
    struct lyd_node *other = second ? node_at(import, second + strlen(and), "\".") : NULL;
    if (!one || !other)
        return NULL;
    struct lyd_node *later = is_before(one, other) ? other : one;
    AUTO_FREE char *same = xformat("%.*s", (int)(first - names) - 1, names + 1);
    char *rest = NULL;
    struct text reason = {0};
    text_add_string(&reason, "it has the same");
    for (char *name = strtok_r(same, " ", &rest); name; name = strtok_r(NULL, " ", &rest))
        text_printf(&reason, " %s%s", name, *rest ? "," : "");
    text_printf(&reason, " as %s", lyd_get_value(lyd_child(later == one ? other : one)));
    *why = text_take(&reason);
    return later;
}

/* What an error names, and why it is refused. @param[out] why To be freed. */
static struct lyd_node *refused_by(const struct import *import, const struct error *err, char **why)
{
    static const char reference[] = "Invalid leafref value", unique[] = "Unique data leaf(s)";
    const char *message = error_message(err);
    struct lyd_node *node = NULL;
    *why = NULL;
    if (starts_with(message, unique))
        node = later_alike(import, message, why);
    if (!node && (!err->path || lyd_find_path(import->tree, err->path, 0, &node)))
        return NULL;
    if (!*why)
        *why = xstrdup(starts_with(message, reference) ? "there is none that could be carried over"
                                                       : message);
    return node;
}

/* Take out a node that is refused, or what it belongs to. @return Whether there was anything. */
static bool take_out(struct import *import, struct lyd_node *node, const char *why)
{
    while (node && (lysc_is_key(node->schema) || node->flags & LYD_DEFAULT))
        node = lyd_parent(node);
    if (!node)
        return false;
    const struct lyd_node *key = node->schema->nodetype == LYS_LIST ? lyd_child(node) : node;
    const char *value = strcmp(node->schema->name, "password") ? lyd_get_value(key) : NULL;
    AUTO_FREE char *instead = import_instead(why, node->schema, NULL);
    import_left(import, import_place(node), "%s%s%s: %s%s", node->schema->name, value ? " " : "",
                value ? value : "", why, node->schema->nodetype == LYS_LEAF ? instead : "");
    take_out_alike(node);
    if (import->tree == node)
        import->tree = node->next;
    lyd_free_tree(node);
    return true;
}

/* Whether a rule of the modules refuses a node. @return What it says; NULL: none does. */
static const char *broken_rule(const struct lyd_node *node)
{
    const struct lysc_must *musts = lysc_node_musts(node->schema);
    LY_ARRAY_COUNT_TYPE i;
    LY_ARRAY_FOR(musts, i)
    {
        ly_bool holds = 1;
        if (!lyd_eval_xpath3(node, node->schema->module, lyxp_get_expr(musts[i].cond),
                             LY_VALUE_SCHEMA_RESOLVED, musts[i].prefixes, NULL, &holds) &&
            !holds)
            return musts[i].emsg ? musts[i].emsg : "a rule of the YANG modules refuses it";
    }
    return NULL;
}

/*
 * Take out all nodes of a kind that its rules refuse. libyang names one at a time, and looks at the
 * whole tree for each.
 */
static void take_out_kind(struct import *import, const struct lysc_node *schema)
{
    struct lyd_node *top, *node, **all = NULL;
    size_t count = 0, room = 0;
    LY_LIST_FOR(import->tree, top)
    {
        LYD_TREE_DFS_BEGIN(top, node)
        {
            if (node->schema == schema)
                ARRAY_APPEND(all, count, room, node);
            LYD_TREE_DFS_END(top, node);
        }
    }
    for (size_t i = 0; i < count; i++) {
        const char *why = broken_rule(all[i]);
        if (why)
            take_out(import, all[i], why);
    }
    free(all);
}

/* Take out what an error names, and what is like it. @return false if it names nothing. */
static bool take_out_refused(struct import *import, const struct error *err)
{
    AUTO_FREE char *why = NULL;
    struct lyd_node *node = refused_by(import, err, &why);
    const struct lysc_node *schema = node ? node->schema : NULL;
    bool taken = take_out(import, node, why);
    if (taken && lysc_node_musts(schema))
        take_out_kind(import, schema);
    return taken;
}

static int by_place(const void *a, const void *b)
{
    const struct leftover *left = a, *right = b;
    if (left->file != right->file)
        return left->file < right->file ? -1 : 1;
    if (left->place.line != right->place.line)
        return left->place.line < right->place.line ? -1 : 1;
    return left->order < right->order ? -1 : left->order > right->order;
}

/* Files come in the order in which they were read. */
static void number_files(struct import *import)
{
    size_t file = 0;
    for (size_t i = 0; i < import->leftover_count; i++) {
        const char *name = import->leftovers[i].place.file;
        if (file == import->file_count || import->files[file] != name)
            for (file = 0; file < import->file_count && import->files[file] != name; file++)
                ;
        import->leftovers[i].file = file;
    }
}

/* What is said for each of many real servers is noted once. */
static void drop_repeated(struct import *import)
{
    size_t kept = 0;
    for (size_t i = 0; i < import->leftover_count; i++) {
        struct leftover *one = &import->leftovers[i];
        size_t same = kept;
        while (same && import->leftovers[same - 1].place.line == one->place.line &&
               import->leftovers[same - 1].place.file == one->place.file &&
               strcmp(import->leftovers[same - 1].text, one->text))
            same--;
        if (same && import->leftovers[same - 1].place.line == one->place.line &&
            import->leftovers[same - 1].place.file == one->place.file)
            free(one->text);
        else
            import->leftovers[kept++] = *one;
    }
    import->leftover_count = kept;
}

enum outcome import_finish(struct import *import, struct error *err)
{
    struct error refusal = {0};
    while (take_out_all_incomplete(import))
        ;
    while (import->tree && lyd_validate_all(&import->tree, import->schema->ctx,
                                            LYD_VALIDATE_PRESENT | LYD_VALIDATE_NO_STATE, NULL)) {
        schema_refuse(import->schema, NULL, &refusal, "not valid");
        bool taken = take_out_refused(import, &refusal);
        while (take_out_all_incomplete(import))
            taken = true;
        if (!taken) {
            error_move(err, &refusal);
            return FAILED;
        }
        error_clear(&refusal);
    }
    number_files(import);
    if (import->leftover_count)
        qsort(import->leftovers, import->leftover_count, sizeof(*import->leftovers), by_place);
    drop_repeated(import);
    return DONE;
}
