/*
 * Makes libyang parse integers in data as decimal, even with leading zeros (RFC 7950, 9.2.1).
 *
 * libyang 2.1 accepts octal and hexadecimal numbers in data, as it does in the default values of
 * modules. It therefore rejects 0080, and reads 0010 as 8.
 */
#include "agent/schema/libyang_fields.h"
#include "agent/schema/schema.h"

#define OTHER_BASES ((uint32_t)(LYD_VALHINT_OCTNUM | LYD_VALHINT_HEXNUM))

/*
 * For each integer type: libyang's original type plugin, and our copy of it that parses only
 * decimal values.
 */
static struct lyplg_type originals[LY_DATA_TYPE_COUNT], numbers[LY_DATA_TYPE_COUNT];

/* Whether a text is a positive number in its canonical form: digits without a leading zero. */
static bool is_canonical(const char *text, size_t length)
{
    for (size_t i = 0; i < length; i++)
        if (text[i] < (i ? '0' : '1') || text[i] > '9')
            return false;
    return length;
}

static LY_ERR store_decimal(const struct ly_ctx *ctx, const struct lysc_type *type,
                            const void *value, size_t length, uint32_t options,
                            LY_VALUE_FORMAT format, void *prefixes, uint32_t hints,
                            const struct lysc_node *node, struct lyd_value *storage,
                            struct lys_glob_unres *unresolved, struct ly_err_item **err)
{
    /* libyang then keeps the text, and does not print the number again. It still checks it. */
    if (format != LY_VALUE_LYB && is_canonical(value, length / LIBYANG_BYTE))
        format = LY_VALUE_CANON;
    return originals[type->basetype].store(ctx, type, value, length, options, format, prefixes,
                                           hints & ~OTHER_BASES, node, storage, unresolved, err);
}

static void mend(struct lysc_type *type)
{
    LY_ARRAY_COUNT_TYPE i;
    const struct lyplg_type *plugin = libyang_plugin(type);
    struct lyplg_type *number = &numbers[type->basetype];
    if (type->basetype == LY_TYPE_UNION) {
        LY_ARRAY_FOR(((struct lysc_type_union *)type)->types, i)
        {
            mend(((struct lysc_type_union *)type)->types[i]);
        }
    }
    if (plugin == number || !strstr(plugin->id, "integers"))
        return;
    *number = originals[type->basetype] = *plugin;
    number->store = store_decimal;
    libyang_set_plugin(type, number);
}

static LY_ERR mend_leaf(struct lysc_node *node, void *data, ly_bool *skip)
{
    if (node->nodetype & LYD_NODE_TERM)
        mend(((struct lysc_node_leaf *)node)->type);
    return LY_SUCCESS;
}

void schema_read_decimal(struct ly_ctx *ctx)
{
    schema_each_node(ctx, mend_leaf, NULL);
}
