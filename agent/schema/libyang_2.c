/*
 * The implementation of libyang.h for libyang 2.1.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/schema/libyang.h"
#include "agent/schema/schema.h"
#include "agent/schema/yang_log.h"
#include "base/array.h"
#include "base/string_match.h"

/*
 * The length from which libyang_parse_data() parses in the usual way. Appending takes quadratic
 * time if the instances of two lists alternate.
 */
#define APPENDED_MAX 65536

void libyang_begin_log(void)
{
    ly_set_log_clb(yang_log, 1);
}

/*
 * Extract the quoted path from an error's location, which libyang writes as 'Data location
 * "/m:a/b", line number 3.' or 'Schema location "/m:a/b/c".'
 */
static char *path_behind(const struct ly_err_item *item, const char *beginning)
{
    size_t length = strlen(beginning);
    if (!item->path || strncmp(item->path, beginning, length) != 0)
        return NULL;
    const char *start = item->path + length, *end = strrchr(start, '"');
    return end ? strndup(start, (size_t)(end - start)) : NULL;
}

char *libyang_data_path(const struct ly_err_item *item)
{
    return path_behind(item, "Data location \"");
}

char *libyang_schema_path(const struct ly_err_item *item)
{
    return path_behind(item, "Schema location \"");
}

/* libyang 2.1 reports the schema path of the missing node. */
const struct lysc_node *libyang_missing(const struct ly_ctx *ctx, const struct ly_err_item *item)
{
    char *path = starts_with(item->msg, "Mandatory ") ? libyang_schema_path(item) : NULL;
    const struct lysc_node *node = path ? schema_node_at(ctx, path) : NULL;
    free(path);
    return node;
}

LY_ERR libyang_parse_operation(const struct ly_ctx *ctx, const char *xml, enum lyd_type type,
                               struct lyd_node **tree, struct lyd_node **operation)
{
    struct ly_in *in = NULL;
    LY_ERR result = ly_in_new_memory(xml, &in);
    if (!result)
        result = lyd_parse_op(ctx, NULL, in, LYD_XML, type, tree, operation);
    ly_in_free(in, 0);
    return result;
}

/* The children of one node that stand behind their place in the schema. */
struct late_nodes {
    struct lyd_node **nodes; /* Owned; the nodes are not. */
    size_t count, room;
};

/* Return whether other nodes stand between a node and an earlier sibling of the same name. */
static bool is_separated(const struct lyd_node *node)
{
    if (node->prev->schema == node->schema)
        return false;
    const struct lyd_node *earlier = lyd_child(lyd_parent(node));
    while (earlier->schema != node->schema)
        earlier = earlier->next;
    return earlier != node;
}

/* Return false if the instances of a list are not adjacent. */
static bool find_late_nodes(const struct lyd_node *parent, struct late_nodes *late)
{
    const struct lysc_node *reached = NULL;
    for (struct lyd_node *child = lyd_child(parent); child; child = child->next) {
        const struct lysc_node *ahead = reached;
        while (ahead != child->schema && (ahead = lys_getnext(ahead, parent->schema, NULL, 0)))
            continue;
        if ((!ahead || late->count) && is_separated(child))
            return false;
        if (ahead)
            reached = ahead;
        else
            ARRAY_APPEND(late->nodes, late->count, late->room, child);
    }
    return true;
}

/* Move all nodes below `parent` into the order of the schema. Return false if that fails. */
static bool put_in_order(struct lyd_node *parent)
{
    struct late_nodes late = {0};
    bool ordered = !(parent->schema->nodetype & LYD_NODE_ANY) && find_late_nodes(parent, &late);
    const size_t count = ordered ? late.count : 0;
    /* libyang finds the place of a node only among siblings that are in order. */
    for (size_t i = 0; i < count; i++)
        lyd_unlink_tree(late.nodes[i]);
    for (size_t i = 0; i < count; i++) {
        if (!lyd_insert_child(parent, late.nodes[i]))
            continue;
        lyd_free_tree(late.nodes[i]);
        ordered = false;
    }
    free(late.nodes);
    for (struct lyd_node *child = lyd_child(parent); child && ordered; child = child->next)
        ordered = (child->schema->nodetype & LYD_NODE_TERM) || put_in_order(child);
    return ordered;
}

/*
 * To place a new node, libyang 2.1 looks for each later sibling that the schema has. That takes a
 * seventh of the parser's time. So the parser only appends, and misplaced nodes are moved
 * afterwards. If anything is unusual or wrong, the text is parsed again in the usual way.
 */
LY_ERR libyang_parse_data(const struct ly_ctx *ctx, const char *xml, struct lyd_node **tree)
{
    const uint32_t options = LYD_PARSE_ONLY | LYD_PARSE_STRICT;
    *tree = NULL;
    if (strnlen(xml, APPENDED_MAX) < APPENDED_MAX &&
        !lyd_parse_data_mem(ctx, xml, LYD_XML, options | LYD_PARSE_ORDERED, 0, tree) && *tree &&
        !(*tree)->next && put_in_order(*tree))
        return LY_SUCCESS;
    lyd_free_all(*tree);
    *tree = NULL;
    ly_err_clean((struct ly_ctx *)ctx, NULL);
    return lyd_parse_data_mem(ctx, xml, LYD_XML, options, 0, tree);
}

LY_ERR libyang_add_any(struct lyd_node *output, const char *name, void *value,
                       LYD_ANYDATA_VALUETYPE type)
{
    return lyd_new_any(output, NULL, name, value, 1, type, 1, NULL);
}

LY_ERR libyang_add_canonical(struct lyd_node *parent, const char *name, const char *value)
{
    return lyd_new_term_canon(parent, NULL, name, value, 0, NULL);
}
