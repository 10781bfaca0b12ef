/*
 * noria show: print any of the agent's data as a tree.
 */
#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "agent/schema/libyang_fields.h"
#include "base/cleanup_tree.h"
#include "base/string_match.h"
#include "cli/configure/candidate.h"
#include "cli/configure/named_entry.h"
#include "cli/configure/named_leaf.h"
#include "cli/grammar/draft.h"
#include "cli/grammar/quantity.h"
#include "cli/grammar/value.h"
#include "cli/look/display.h"
#include "view/data.h"

/* Return a node's first child. For an anydata node, return the separate tree that it holds. */
static const struct lyd_node *below(const struct lyd_node *node)
{
    return libyang_as_any(node) ? libyang_any_tree(node) : lyd_child(node);
}

/*
 * Print a leaf's value. A configuration value is formatted as in 'noria config'. A state value is
 * printed unconverted, followed by its unit.
 */
static void show_value(const struct lyd_node *leaf)
{
    const char *value = lyd_get_value(leaf),
               *units = leaf->schema ? value_units(leaf->schema) : NULL;
    char quantity[QUANTITY_SIZE];
    if (units && leaf->schema->flags & LYS_CONFIG_W && quantity_write(value, units, quantity)) {
        terminal_print(STRONG, " %s", quantity);
        return;
    }
    terminal_print(STRONG, " %s", value);
    if (units && isdigit((unsigned char)*value) &&
        quantity_write("1", units,
                       /*
                        * Print the unit only if it is a unit of measure, such as seconds, rather
                        * than the name of the things counted.
                        */
                       quantity))
        terminal_print(PLAIN, " %s", quantity_name(units));
}

void show_tree(const struct lyd_node *node, int depth)
{
    for (; node; node = node->next) {
        const struct lyd_node *child = below(node);
        terminal_print(PLAIN, "%*s%s", depth * 2, "", LYD_NAME(node));
        if (!child && lyd_get_value(node))
            show_value(node);
        putchar('\n');
        show_tree(child, depth + 1);
    }
}

/*
 * Expand a short path: "vrrp/instance" becomes "/noria-vrrp:vrrp/instance".
 * @return The full path, which the caller frees. NULL if no module has that top-level container.
 */
static char *complete(const struct ly_ctx *ctx, const char *path)
{
    const struct lys_module *module;
    uint32_t index = 0;
    AUTO_FREE char *name = xstrndup(path, strcspn(path, "/["));
    while ((module = ly_ctx_get_module_iter(ctx, &index)))
        if (module->implemented && module->compiled &&
            lys_find_child(NULL, module, name, 0, LYS_CONTAINER, 0))
            return xformat("/%s:%s", module->name, path);
    return NULL;
}

static const struct lysc_node *child_named(const struct lysc_node *parent, const char *name)
{
    const struct lysc_node *child = NULL;
    while ((child = lys_getnext(child, parent, NULL, 0)) && strcmp(child->name, name) != 0)
        ;
    return child;
}

/*
 * Extend a path, given as a tree, with one state (config false) node for each word.
 * @return Whether every word names a state node.
 */
static bool add_state(struct lyd_node *at, char **words, size_t count)
{
    while (lyd_child_no_keys(at))
        at = lyd_child_no_keys(at);
    const struct lysc_node *node = at->schema;
    for (size_t i = 0; i < count; i++)
        if (!node || !(node = child_named(node, words[i])) || !(node->flags & LYS_CONFIG_R) ||
            lyd_new_opaq2(at, LYD_CTX(at), node->name, NULL, NULL, node->module->ns, &at))
            return false;
    return true;
}

/*
 * Resolve words to a path like draft_path(), but also allow the last words to name state nodes.
 * draft_path() accepts only configuration nodes.
 */
static bool find_place(const struct ly_ctx *ctx, char **words, size_t count,
                       struct lyd_node **place, struct path_end *end, struct error *err)
{
    if (draft_path_to_leaf(ctx, words, count, place, end, err) == DONE)
        return true;
    size_t known = count - 1;
    while (known && draft_path(ctx, words, known, place, NULL) != DONE)
        known--;
    if (!*place || !add_state(*place, words + known, count - known))
        return false;
    error_clear(err);
    return true;
}

/*
 * Build the filter for the arguments of 'noria show'. They are either a single path without the
 * leading '/', or words as 'noria config' takes them.
 * @param[out] place, end Set for words, as by draft_path_to_leaf(). The caller frees `place`.
 * @return The filter, which the caller frees, or NULL with err set.
 */
static char *make_filter(const struct ly_ctx *ctx, char **words, size_t count,
                         struct lyd_node **place, struct path_end *end, struct error *err)
{
    char *filter = count == 1 ? complete(ctx, words[0]) : NULL;
    if (!filter && find_place(ctx, words, count, place, end, err) &&
        !(filter = candidate_xml(*place)))
        fail_memory(err);
    return filter;
}

static size_t count_lines(const struct lyd_node *node)
{
    size_t count = 1;
    for (const struct lyd_node *child = below(node); child; child = child->next)
        count += count_lines(child);
    return count;
}

/*
 * List the top-level containers and their sizes. On a terminal, 'noria show' prints this list,
 * because the full data has thousands of lines. Scripts get the full data.
 */
static void show_parts(const struct lyd_node *data)
{
    static const struct column columns[] = {{.heading = "PART"},
                                            {.heading = "LINES", .right = true},
                                            {.heading = "WHAT IT HAS", .shrinks = SHRINK_CUT},
                                            {.heading = NULL}};
    struct table *table = table_new(columns);
    for (const struct lyd_node *node = data; node; node = node->next) {
        /*
         * Show descriptions only from Noria's modules: those of other modules just say that the
         * node is a container.
         */
        const bool own = node->schema && !strncmp(node->schema->module->name, "noria-", 6);
        const char *about = own && node->schema->dsc ? node->schema->dsc : "";
        table_cell(table, STRONG, "%s", LYD_NAME(node));
        table_cell(table, PLAIN, "%zu", count_lines(node));
        table_cell(table, PLAIN, "%.*s", (int)strcspn(about, ".:;"), about);
    }
    table_show(table, 0);
    terminal_print(PLAIN, "\n'noria show PART' shows one part, and 'noria show /' all of them.\n"
                          "'noria status' sums the node up; 'noria config' has the settings.\n");
}

/*
 * Return the command that the user means by "show config", "show servers" and the like, or NULL for
 * any other word. No data node has one of these names, so there is no ambiguity.
 */
static const struct command *command_behind_show(const char *word)
{
    static const char *const names[] = {"config", "status",  "servers", "connections",
                                        "log",    "compare", "group"};
    if (!strcmp(word, "configuration"))
        return command_find("config");
    return string_index(word, names, COUNT(names)) >= 0 ? command_find(word) : NULL;
}

enum status look_show(struct session *session, int argc, char **argv)
{
    struct error err = {0};
    AUTO_TREE struct lyd_node *data = NULL, *place = NULL;
    struct path_end end = {0};
    const struct command *other = argc > 1 ? command_behind_show(argv[1]) : NULL;
    if (other)
        return command_check(other, argc - 1, argv + 1)
                   ? command_perform(other, session, argc - 1, argv + 1)
                   : STATUS_UNKNOWN;
    const bool lists = !argv[1] && terminal.live && !terminal.json;
    if (argc == 2 && !strcmp(argv[1], "/"))
        argv[1] = NULL;
    const bool whole = !argv[1] || (strchr("/<", *argv[1]) && argc == 2);
    /*
     * The schema is needed to know which leaves are secret, but loading it takes longer than
     * reading a small reply. Skip it where possible.
     */
    const bool untyped = whole && !lists && terminal.secrets && !terminal.json;
    const struct ly_ctx *ctx = untyped ? NULL : session_schema(session, &err);
    AUTO_FREE char *filter =
        ctx && !whole ? make_filter(ctx, argv + 1, (size_t)argc - 1, &place, &end, &err) : NULL;
    CLEANUP(line_clear) struct line meant = {0};
    if (ctx && !whole && !filter && !place &&
        named_entry_words(session, NC_DATASTORE_RUNNING, argv + 1, (size_t)argc - 1, &meant, &err))
        filter = make_filter(ctx, meant.list, meant.count, &place, &end, &err);
    const bool read = (ctx || untyped) && (whole || filter) &&
                      session_get(session, whole ? argv[1] : filter, &data, &err) == DONE;
    if (read && end.leaf)
        named_leaf_keep(place, &end, &data);
    if (!read)
        return command_failed(&err), STATUS_UNKNOWN;
    const bool hidden = look_hide_secrets(&data);
    if (lists)
        show_parts(data);
    else if (!look_json(data))
        show_tree(data, 0);
    if (hidden && !lists)
        terminal_error(SECRETS_LEFT_OUT);
    else if (!data && !end.leaf)
        terminal_error("there are no data there");
    return STATUS_WELL;
}
