/*
 * The implementation of libyang.h for libyang 3.
 */
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/schema/libyang.h"
#include "agent/schema/yang_log.h"
#include "base/array.h"
#include "base/text.h"
#include "base/xml_scan.h"

/* This header must follow libyang's other headers, because it does not include them itself. */
#include <libyang/hash_table.h>
#include <libyang/plugins_types.h>

/*
 * The maximum number of bytes by which split_content() may lengthen a request. Each piece that it
 * makes repeats a start tag.
 */
#define SPLIT_GROWTH_MAX (1 << 20)

static void log_message(LY_LOG_LEVEL level, const char *message, const char *data_path,
                        const char *schema_path, uint64_t line)
{
    yang_log(level, message, data_path ? data_path : schema_path);
}

void libyang_begin_log(void)
{
    ly_set_log_clb(log_message);
}

/*
 * Return the name of the node that an error reports as missing, or NULL for any other error. The
 * caller frees the name.
 */
static char *missing_name(const struct ly_err_item *item)
{
    char *name = NULL;
    return sscanf(item->msg, "Mandatory %*s \"%m[^\"]", &name) == 1 ? name : NULL;
}

/*
 * For a missing node, libyang reports the parent's path, so append the node's name. For metadata,
 * it reports "/m:a/@m:b", so remove the last step.
 */
char *libyang_data_path(const struct ly_err_item *item)
{
    if (!item->data_path)
        return NULL;
    char *name = missing_name(item), *path;
    const char *last = strrchr(item->data_path, '/');
    /* If a quote follows, the "/@" is part of a key's value, and not metadata. */
    bool metadata = last && last[1] == '@' && !strchr(last, '\'');
    if (!name && metadata)
        return strndup(item->data_path, (size_t)(last - item->data_path));
    if (!name)
        return strdup(item->data_path);
    if (asprintf(&path, "%s/%s", item->data_path, name) < 0)
        path = NULL;
    free(name);
    return path;
}

char *libyang_schema_path(const struct ly_err_item *item)
{
    return item->schema_path ? strdup(item->schema_path) : NULL;
}

/* Find a mandatory child by name, also inside choices. */
static const struct lysc_node *find_mandatory(const struct lysc_node *parent, const char *name)
{
    const struct lysc_node *child, *found = NULL;
    LY_LIST_FOR(lysc_node_child(parent), child)
    {
        if ((child->flags & LYS_MAND_TRUE) && !strcmp(child->name, name))
            return child;
        if (child->nodetype & (LYS_CHOICE | LYS_CASE))
            found = find_mandatory(child, name);
        if (found)
            return found;
    }
    return NULL;
}

const struct lysc_node *libyang_missing(const struct ly_ctx *ctx, const struct ly_err_item *item)
{
    char *name = missing_name(item);
    const struct lysc_node *node = NULL;
    if (name && item->data_path)
        node = lys_find_path(ctx, NULL, item->data_path, 0);
    node = node ? find_mandatory(node, name) : NULL;
    free(name);
    return node;
}

/*
 * Return the start tag of <config> or <filter>, if the operation is one in which that element is
 * anyxml. Otherwise return NULL.
 */
static const char *find_content(const char *xml, const char *end, enum lyd_type type)
{
    static const char *const operations[] = {"edit-config", "copy-config", "validate",
                                             "get",         "get-config",  "create-subscription"};
    const char *tag = xml_first_tag(xml, end);
    if (tag && type == LYD_TYPE_RPC_NETCONF) /* Skip <rpc>. */
        tag = xml_first_tag(xml_behind_tag(tag, end, &(struct xml_tag){0}), end);
    bool known = false;
    for (size_t i = 0; tag && i < COUNT(operations); i++)
        known |= xml_is_named(tag, end, operations[i]);
    while (known && tag && !xml_is_named(tag, end, "config") && !xml_is_named(tag, end, "filter"))
        tag = xml_first_tag(xml_behind_tag(tag, end, &(struct xml_tag){0}), end);
    return known ? tag : NULL;
}

/*
 * Work around a memory leak in libyang 3.12. If parsing fails inside anyxml, lydxml_subtree_any()
 * frees only the first element that it has read there, and leaks the others, which may be a whole
 * configuration. This function therefore gives each element its own anyxml node:
 * <config><a/><b/></config> becomes <config><a/></config><config><b/>...
 * @param content The start tag of the anyxml node in the request.
 * @param[in,out] split Must be empty. Receives the new request, if any node was added.
 * @return The number of anyxml nodes added.
 */
static size_t split_content(const char *xml, const char *content, const char *end,
                            struct text *split)
{
    struct xml_tag outer = {0};
    const char *at = xml_behind_tag(content, end, &outer), *copied = xml;
    size_t tag_length = (size_t)(at - content), name_length = strcspn(content + 1, " \t\r\n/>");
    size_t depth = !outer.empty, elements = 0, added = 0;
    while (depth) {
        /*
         * Stop at text between the top-level elements. It is an error, at which libyang stops too.
         */
        at += depth == 1 ? strspn(at, " \t\r\n") : strcspn(at, "<");
        if (*at != '<' || !at[1])
            break;
        const char *other = xml_behind_other(at, end);
        if (other) {
            depth -= at[1] == '/';
            at = other;
            continue;
        }
        if (depth == 1 && elements++ && added * tag_length < SPLIT_GROWTH_MAX) {
            text_add(split, copied, (size_t)(at - copied));
            text_add_string(split, "</");
            text_add(split, content + 1, name_length);
            text_add_string(split, ">");
            text_add(split, content, tag_length);
            copied = at;
            added++;
        }
        struct xml_tag inner = {0};
        at = xml_behind_tag(at, end, &inner);
        depth += !inner.empty;
    }
    if (added)
        text_add(split, copied, (size_t)(end - copied));
    return added;
}

/* Move the elements of the anyxml nodes that split_content() has added back into the first one. */
static LY_ERR join_content(struct lyd_node *operation, size_t added)
{
    struct lyd_node *node;
    struct lyd_node_any *first = NULL;
    LYD_TREE_DFS_BEGIN(operation, node)
    {
        if (node->schema && (node->schema->nodetype & LYD_NODE_ANY)) {
            first = (struct lyd_node_any *)node;
            break;
        }
        LYD_TREE_DFS_END(operation, node);
    }
    for (; added; added--) {
        struct lyd_node_any *next = first ? (struct lyd_node_any *)first->next : NULL;
        if (!next || next->schema != first->schema || first->value_type != LYD_ANYDATA_DATATREE ||
            next->value_type != LYD_ANYDATA_DATATREE)
            return LY_EVALID;
        LY_ERR result = lyd_insert_sibling(first->value.tree, next->value.tree, &first->value.tree);
        if (result)
            return result;
        next->value.tree = NULL;
        lyd_free_tree(&next->node);
    }
    return LY_SUCCESS;
}

LY_ERR libyang_parse_operation(const struct ly_ctx *ctx, const char *xml, enum lyd_type type,
                               struct lyd_node **tree, struct lyd_node **operation)
{
    const char *end = xml + strlen(xml), *content = find_content(xml, end, type);
    struct text split = {.may_fail = true};
    struct ly_in *in = NULL;
    size_t added = content ? split_content(xml, content, end, &split) : 0;
    LY_ERR result = split.failed ? LY_EMEM : ly_in_new_memory(added ? split.data : xml, &in);
    if (!result)
        result = lyd_parse_op(ctx, NULL, in, LYD_XML, type, tree, operation);
    if (!result && added)
        result = join_content(operation ? *operation : *tree, added);
    ly_in_free(in, 0);
    text_free(&split);
    return result;
}

LY_ERR libyang_parse_data(const struct ly_ctx *ctx, const char *xml, struct lyd_node **tree)
{
    return lyd_parse_data_mem(ctx, xml, LYD_XML, LYD_PARSE_ONLY | LYD_PARSE_STRICT, 0, tree);
}

LY_ERR libyang_add_any(struct lyd_node *output, const char *name, void *value,
                       LYD_ANYDATA_VALUETYPE type)
{
    return lyd_new_any(output, NULL, name, value, type, LYD_NEW_VAL_OUTPUT | LYD_NEW_ANY_USE_VALUE,
                       NULL);
}

LY_ERR libyang_add_canonical(struct lyd_node *parent, const char *name, const char *value)
{
    return lyd_new_term(parent, NULL, name, value, LYD_NEW_VAL_CANON, NULL);
}
