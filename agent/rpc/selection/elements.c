/*
 * Parses XML messages into plain elements, without a schema.
 */
#include "agent/rpc/selection/elements.h"

#include <string.h>

#include "base/xml_look.h"

static LY_ERR parse(const struct ly_ctx *bare, const char *message, struct lyd_node **tree)
{
    return lyd_parse_data_mem(bare, message, LYD_XML, LYD_PARSE_ONLY | LYD_PARSE_OPAQ, 0, tree);
}

bool elements_read(const struct ly_ctx *bare, const char *message, struct lyd_node **tree)
{
    static const char declaration[] = " xmlns=\"\"";
    struct text declared = {.may_fail = true};
    size_t place = xml_undeclared(message, strlen(message));
    LY_ERR result;
    *tree = NULL;
    if (place) {
        text_add(&declared, message, place);
        text_add_string(&declared, declaration);
        text_add_string(&declared, message + place);
        result = declared.failed ? LY_EMEM : parse(bare, declared.data, tree);
    } else {
        result = parse(bare, message, tree);
    }
    text_free(&declared);
    if (result)
        *tree = NULL;
    return !result;
}
