/*
 * The implementation of libyang.h for libyang 6.
 */
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/schema/libyang.h"
#include "agent/schema/schema.h"
#include "agent/schema/yang_log.h"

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

LY_ERR libyang_parse_data(const struct ly_ctx *ctx, const char *xml, struct lyd_node **tree)
{
    return lyd_parse_data_mem(ctx, xml, LYD_XML, LYD_PARSE_ONLY | LYD_PARSE_STRICT, 0, tree);
}

LY_ERR libyang_add_any(struct lyd_node *output, const char *name, void *value,
                       LYD_ANYDATA_VALUETYPE type)
{
    const bool tree = type == LYD_ANYDATA_DATATREE;
    return lyd_new_any(output, NULL, name, tree ? value : NULL, tree ? NULL : value, 0,
                       LYD_NEW_VAL_OUTPUT | LYD_NEW_ANY_USE_VALUE, NULL);
}

LY_ERR libyang_add_canonical(struct lyd_node *parent, const char *name, const char *value)
{
    return lyd_new_term(parent, NULL, name, value, LYD_NEW_VAL_CANON, NULL);
}

/*
 * Work around a crash in lyd_validate_unique() of libyang 6.4. That function crashes on a leaf that
 * has a default but is absent, such as a leaf in an inactive case of a choice. However, it skips a
 * list instance that lacks the first leaf of the "unique" statement. So move a leaf without a
 * default to the front. In our modules that leaf is in the same case as the others, so the instance
 * is skipped whenever the case is inactive.
 */
static LY_ERR order_uniques(struct lysc_node *node, void *arg, ly_bool *skip)
{
    struct lysc_node_leaf ***uniques =
        node->nodetype == LYS_LIST ? ((struct lysc_node_list *)node)->uniques : NULL;
    for (size_t i = 0; i < LY_ARRAY_COUNT(uniques); i++) {
        struct lysc_node_leaf **leaves = uniques[i];
        for (size_t at = 1; at < LY_ARRAY_COUNT(leaves) && leaves[0]->dflt.str; at++) {
            struct lysc_node_leaf *first = leaves[0];
            if (leaves[at]->dflt.str)
                continue;
            leaves[0] = leaves[at];
            leaves[at] = first;
        }
    }
    return LY_SUCCESS;
}

/*
 * With libyang 6, this function only applies the workaround in order_uniques(). It replaces the
 * implementation in schema_values.c, which knows only the binary value format of libyang 2 and 3.
 */
void schema_quicken_values(struct ly_ctx *ctx, const struct sample *sample)
{
    const struct lys_module *module;
    uint32_t index = 0;
    while ((module = ly_ctx_get_module_iter(ctx, &index)))
        if (module->implemented)
            lysc_module_dfs_full(module, order_uniques, NULL);
}
