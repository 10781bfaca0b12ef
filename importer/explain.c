/*
 * Explain in plain words why a value cannot be imported.
 */
#include <libyang/libyang.h>
#include <stdint.h>
#include <string.h>

#include "agent/schema/libyang_fields.h"
#include "base/string_match.h"
#include "base/yang_string.h"
#include "importer/import.h"

static const struct lysc_type *type_of(const struct lysc_node *node)
{
    bool term = node && node->nodetype & (LYS_LEAF | LYS_LEAFLIST);
    return term ? ((const struct lysc_node_leaf *)node)->type : NULL;
}

char *import_explain(const struct lysc_node *node, const char *message)
{
    AUTO_FREE char *allowed = node && message ? schema_allowed(node, message) : NULL;
    const struct lysc_type *type = type_of(node);
    if (allowed)
        return xformat(starts_with(message, "Unsatisfied length") ? "it must have %s"
                                                                  : "it must be %s",
                       allowed);
    if (type && type->basetype == LY_TYPE_IDENT)
        return xstrdup("Noria does not know it");
    if (!message || starts_with(message, "Unsatisfied pattern") || starts_with(message, "Invalid "))
        return xstrdup("it has characters that Noria does not take here");
    return xstrdup(message);
}

char *import_instead(const char *why, const struct lysc_node *node, const struct lyd_node *kept)
{
    const bool sentence = *why && why[strlen(why) - 1] == '.';
    const char *begin = sentence ? " The result" : "; the result", *end = sentence ? "." : "";
    const bool leaf = node && node->nodetype == LYS_LEAF;
    const char *fallback = leaf ? libyang_default(node, 0) : NULL;
    if (leaf && kept)
        return xformat("%s keeps %s%s", begin, lyd_get_value(kept), end);
    if (fallback)
        return xformat("%s has the default, %s%s", begin, fallback, end);
    return xformat("%s is without it%s", begin, end);
}

bool import_is_text(const char *value)
{
    return yang_string_length(value, SIZE_MAX) == strlen(value);
}
