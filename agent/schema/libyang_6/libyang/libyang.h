/*
 * Compatibility header: it offers libyang 6 with the names and parameters of versions 2 and 3, for
 * which Noria is written. A build with libyang 6 puts this folder first in the include path.
 */
#ifndef NORIA_SCHEMA_LIBYANG_6_H
#define NORIA_SCHEMA_LIBYANG_6_H

#include_next <libyang/libyang.h>

#include <limits.h>
#include <openssl/evp.h>
#include <stdlib.h>

#define LY_ARRAY_COUNT LYA_COUNT
#define LY_ARRAY_COUNT_TYPE LYA_COUNT_T
#define LY_ARRAY_FOR LYA_FOR
#define LYD_PRINT_KEEPEMPTYCONT LYD_PRINT_EMPTY_CONT
#define LYD_PRINT_WITHSIBLINGS LYD_PRINT_SIBLINGS

/** The type of the value that is passed to libyang_add_any(). */
typedef enum { LYD_ANYDATA_DATATREE, LYD_ANYDATA_XML } LYD_ANYDATA_VALUETYPE;

#define lyd_dup_single(node, parent, options, copy)                                                \
    lyd_dup_single(node, (struct lyd_node *)(parent), options, copy)

#define lyd_parse_op(ctx, parent, in, format, type, tree, operation)                               \
    lyd_parse_op(ctx, parent, in, format, type, LYD_PARSE_STRICT, tree, operation)

#define lyd_value_validate(ctx, ...) ((void)(ctx), lyd_value_validate(__VA_ARGS__))

/*
 * Like ly_ctx_new() of libyang 2 and 3. libyang 6 reads its own modules from files, so
 * LY_CTX_DISABLE_SEARCHDIRS is set only after the context has been created.
 */
static inline LY_ERR libyang_6_new_context(const char *folders, uint32_t options,
                                           struct ly_ctx **ctx)
{
    const uint32_t later = options & LY_CTX_DISABLE_SEARCHDIRS;
    LY_ERR result = ly_ctx_new(folders ? folders : ly_yang_module_dir(), options & ~later, ctx);
    return result || !later ? result : ly_ctx_set_options(*ctx, later);
}
#define ly_ctx_new libyang_6_new_context

static inline const struct lysc_node *libyang_6_find_child(const struct lysc_node *parent,
                                                           const struct lys_module *module,
                                                           const char *name, size_t length,
                                                           uint16_t kinds, uint32_t options)
{
    const struct lysc_node *node =
        lys_find_child(NULL, parent, module, NULL, 0, name, (uint32_t)length, options);
    return node && (!kinds || node->nodetype & kinds) ? node : NULL;
}
#define lys_find_child libyang_6_find_child

/*
 * Like lyd_new_term_bin() of libyang 2 and 3, but only for the YANG type binary. libyang 6 accepts
 * such a value only in base64, so encode it first.
 */
static inline LY_ERR lyd_new_term_bin(struct lyd_node *parent, const struct lys_module *module,
                                      const char *name, const void *value, size_t size,
                                      uint32_t options, struct lyd_node **node)
{
    char *text = size <= INT_MAX / 2 ? malloc((size + 2) / 3 * 4 + 1) : NULL;
    if (!text)
        return LY_EMEM;
    EVP_EncodeBlock((unsigned char *)text, value, (int)size);
    const LY_ERR result = lyd_new_term(parent, module, name, text, options, node);
    free(text);
    return result;
}

#endif
