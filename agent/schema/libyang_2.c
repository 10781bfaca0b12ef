/*
 * The implementation of libyang.h for libyang 2.1.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/schema/libyang.h"
#include "agent/schema/schema.h"
#include "agent/schema/yang_log.h"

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
    bool missing = !strncmp(item->msg, "Mandatory ", strlen("Mandatory "));
    char *path = missing ? libyang_schema_path(item) : NULL;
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

LY_ERR libyang_add_any(struct lyd_node *output, const char *name, void *value,
                       LYD_ANYDATA_VALUETYPE type)
{
    return lyd_new_any(output, NULL, name, value, 1, type, 1, NULL);
}

LY_ERR libyang_add_canonical(struct lyd_node *parent, const char *name, const char *value)
{
    return lyd_new_term_canon(parent, NULL, name, value, 0, NULL);
}

bool libyang_has_metadata(const struct lyd_node *node)
{
    return node->meta != NULL;
}

/* libyang 2.1 keeps no data for sorting, so there is nothing to free. */
void libyang_drop_order(struct lyd_node *node)
{
}

bool libyang_prefixes_own_identities(void)
{
    return true;
}
