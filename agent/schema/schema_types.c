/*
 * Types that hold XPath, of which libyang has one otherwise than its RFC.
 *
 * Of an expression of 65,536 tokens libyang 2.1 makes text without end, so none is taken that could
 * have so many. In a node-instance-identifier (RFC 8341) keys may be left out, and a value may be
 * $USER. libyang 2.1 wants all keys or none and no variables. So its values are kept as those of
 * the type that it is derived from, XPath, and whoever uses them says what is wrong with them.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/schema/libyang_fields.h"
#include "agent/schema/sample.h"
#include "agent/schema/schema.h"
#include "base/text.h"

/* libyang's type for XPath, and ours: for expressions, and for paths, which may have variables. */
static const struct lyplg_type *xpath_type;
static struct lyplg_type expression_type, path_type;

/*
 * libyang leaves the dollar signs of variables out. Returns the text with them, to be freed, or
 * NULL if it has none; a name alone is no value, so it was one.
 */
static char *restore_variable(const char *text)
{
    static const char wrong[] = "=USER]", right[] = "=$USER]";
    struct text restored = {0};
    for (const char *at; (at = strstr(text, wrong)); text = at + sizeof(wrong) - 1)
        text_printf(&restored, "%.*s%s", (int)(at - text), text, right);
    if (restored.length)
        text_add_string(&restored, text);
    return restored.data;
}

/*
 * Pass over white space at the begin. libyang's copies of an expression lose so many characters as
 * that had, each time one is made, and in the end read behind its end.
 */
static void skip_space(const void **value, size_t *length, bool owned)
{
    const char *text = *value;
    size_t space = 0;
    while (space < *length && strchr(" \t\r\n", text[space]))
        space++;
    *length -= space;
    if (!space || !owned) {
        *value = text + space;
        return;
    }
    /* It is freed by its address. */
    memmove((char *)text, text + space, *length);
    ((char *)text)[*length] = '\0';
}

static LY_ERR store_expression(const struct ly_ctx *ctx, const struct lysc_type *type,
                               const void *value, size_t size, uint32_t options,
                               LY_VALUE_FORMAT format, void *prefixes, uint32_t hints,
                               const struct lysc_node *node, struct lyd_value *storage,
                               struct lys_glob_unres *unresolved, struct ly_err_item **err)
{
    bool owned = options & LYPLG_TYPE_STORE_DYNAMIC;
    size_t length = size / LIBYANG_BYTE;
    if (length <= SCHEMA_XPATH_MAX) {
        skip_space(&value, &length, owned);
        return xpath_type->store(ctx, type, value, length * LIBYANG_BYTE, options, format, prefixes,
                                 hints, node, storage, unresolved, err);
    }
    memset(storage, 0, sizeof(*storage));
    if (owned)
        free((void *)value);
    return ly_err_new(err, LY_EVALID, LYVE_XPATH, NULL, xstrdup(SCHEMA_TOO_BIG),
                      "The XPath expression is longer than %d bytes: split it, or use a subtree "
                      "filter.",
                      SCHEMA_XPATH_MAX);
}

static LY_ERR store_path(const struct ly_ctx *ctx, const struct lysc_type *type, const void *value,
                         size_t length, uint32_t options, LY_VALUE_FORMAT format, void *prefixes,
                         uint32_t hints, const struct lysc_node *node, struct lyd_value *storage,
                         struct lys_glob_unres *unresolved, struct ly_err_item **err)
{
    LY_ERR result = store_expression(ctx, type, value, length, options, format, prefixes, hints,
                                     node, storage, unresolved, err);
    char *restored = !result && storage->_canonical ? restore_variable(storage->_canonical) : NULL;
    if (restored) {
        const char *before = storage->_canonical;
        result = lydict_insert_zc(ctx, restored, &storage->_canonical);
        lydict_remove(ctx, before);
    }
    return result;
}

static const void *print_path(const struct ly_ctx *ctx, const struct lyd_value *value,
                              LY_VALUE_FORMAT format, void *prefixes, ly_bool *dynamic,
                              size_t *length)
{
    ly_bool made = 0;
    const char *text = xpath_type->print(ctx, value, format, prefixes, &made, length);
    char *restored = text && dynamic ? restore_variable(text) : NULL;
    if (restored) {
        if (made)
            free((char *)text);
        made = 1;
        text = restored;
        if (length)
            *length = strlen(text) * LIBYANG_BYTE;
    }
    if (dynamic)
        *dynamic = made;
    return text;
}

static LY_ERR limit_leaf(struct lysc_node *node, void *data, ly_bool *skip)
{
    struct lysc_type *type =
        node->nodetype & LYD_NODE_TERM ? ((struct lysc_node_leaf *)node)->type : NULL;
    if (type && libyang_plugin(type)->store == xpath_type->store)
        libyang_set_plugin(type, &expression_type);
    return LY_SUCCESS;
}

enum outcome schema_mend_xpath(struct ly_ctx *ctx, const struct sample *sample, struct error *err)
{
    const struct lysc_node *path =
        lys_find_path(ctx, NULL, "/ietf-netconf-acm:nacm/rule-list/rule/path", 0);
    if (!path || path->nodetype != LYS_LEAF)
        return fail(err, TAG_OPERATION_FAILED, NULL,
                    "Cannot find the type of paths in ietf-netconf-acm.");
    xpath_type = libyang_plugin(sample->xpath);
    expression_type = path_type = *xpath_type;
    expression_type.store = store_expression;
    path_type.store = store_path;
    path_type.print = print_path;
    libyang_set_plugin(((const struct lysc_node_leaf *)path)->type, &path_type);
    schema_each_node(ctx, limit_leaf, NULL);
    return DONE;
}

bool schema_is_plain_type(const struct lysc_type *type)
{
    LY_ARRAY_COUNT_TYPE i;
    switch (type->basetype) {
    case LY_TYPE_IDENT:
    case LY_TYPE_INST:
    case LY_TYPE_LEAFREF:
    case LY_TYPE_UNKNOWN:
        return false;
    case LY_TYPE_STRING: /* XPath has prefixes */
        return libyang_plugin(type)->free != xpath_type->free;
    case LY_TYPE_UNION:
        LY_ARRAY_FOR(((const struct lysc_type_union *)type)->types, i)
        {
            if (!schema_is_plain_type(((const struct lysc_type_union *)type)->types[i]))
                return false;
        }
        return true;
    default:
        return true;
    }
}
