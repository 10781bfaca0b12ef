#include "agent/schema/one_form.h"

#include <ctype.h>
#include <stdlib.h>

#include "agent/schema/libyang_fields.h"
#include "agent/schema/schema.h"

/* The pattern of yang:hex-string and yang:phys-address. libyang 2 keeps no names of types. */
#define HEX_PATTERN "([0-9a-fA-F]{2}(:[0-9a-fA-F]{2})*)?"

/* libyang's type plugins, and our copies of them. */
static struct lyplg_type original_identity, identity_type, original_hex, hex_type;

/* Since version 3, libyang leaves out the module of an identity if the leaf has the same module. */
static const void *print_identity(const struct ly_ctx *ctx, const struct lyd_value *value,
                                  LY_VALUE_FORMAT format, void *prefixes, ly_bool *dynamic,
                                  size_t *length)
{
    if (format != LY_VALUE_XML)
        return original_identity.print(ctx, value,
                                       format == LY_VALUE_JSON ? LY_VALUE_CANON : format, prefixes,
                                       dynamic, length);
    /* The printer declares the prefix of each module that is added to this set. */
    if (ly_set_add(prefixes, value->ident->module, true, NULL))
        return NULL;
    char *text = xformat("%s:%s", value->ident->module->prefix, value->ident->name);
    *dynamic = true;
    if (length)
        *length = strlen(text) * LIBYANG_BYTE;
    return text;
}

/* Lower case is canonical (RFC 6991), but libyang 2 keeps capitals. */
static LY_ERR store_hex(const struct ly_ctx *ctx, const struct lysc_type *type, const void *value,
                        size_t size, uint32_t options, LY_VALUE_FORMAT format, void *prefixes,
                        uint32_t hints, const struct lysc_node *node, struct lyd_value *storage,
                        struct lys_glob_unres *unresolved, struct ly_err_item **err)
{
    const size_t length = size / LIBYANG_BYTE;
    char *lower = xcalloc(length + 1, 1);
    for (size_t i = 0; i < length; i++)
        lower[i] = (char)tolower(((const unsigned char *)value)[i]);
    if (options & LYPLG_TYPE_STORE_DYNAMIC)
        free((void *)value);
    return original_hex.store(ctx, type, lower, size, options | LYPLG_TYPE_STORE_DYNAMIC, format,
                              prefixes, hints, node, storage, unresolved, err);
}

static bool is_hex(const struct lysc_type *type)
{
    const struct lysc_type_str *string = (const struct lysc_type_str *)type;
    return type->basetype == LY_TYPE_STRING && string->patterns &&
           !strcmp(string->patterns[0]->expr, HEX_PATTERN);
}

static void mend_type(struct lysc_type *type)
{
    const struct lyplg_type *plugin = libyang_plugin(type);
    if (type->basetype == LY_TYPE_IDENT && plugin != &identity_type) {
        identity_type = original_identity = *plugin;
        identity_type.print = print_identity;
        libyang_set_plugin(type, &identity_type);
    } else if (is_hex(type) && plugin != &hex_type) {
        hex_type = original_hex = *plugin;
        hex_type.store = store_hex;
        libyang_set_plugin(type, &hex_type);
    }
}

static LY_ERR mend_node(struct lysc_node *node, void *data, ly_bool *skip)
{
    /* Since version 3, libyang sorts the instances of each list that has this flag. */
    if (node->nodetype & (LYS_LIST | LYS_LEAFLIST))
        node->flags &= ~LYS_ORDBY_SYSTEM;
    if (node->nodetype & LYD_NODE_TERM)
        mend_type(((struct lysc_node_leaf *)node)->type);
    return LY_SUCCESS;
}

void schema_use_one_form(struct ly_ctx *ctx)
{
    schema_each_node(ctx, mend_node, NULL);
}
