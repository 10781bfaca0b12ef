/*
 * Explain in plain words why a value cannot be imported.
 */
#include <libyang/libyang.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/yang_string.h"
#include "importer/import.h"

static bool begins(const char *text, const char *with)
{
    return !strncmp(text, with, strlen(with));
}

static const struct lysc_type *type_of(const struct lysc_node *node)
{
    bool term = node && node->nodetype & (LYS_LEAF | LYS_LEAFLIST);
    return term ? ((const struct lysc_node_leaf *)node)->type : NULL;
}

char *import_explain(const struct lysc_node *node, const char *message)
{
    char *allowed = node && message ? schema_allowed(node, message) : NULL, *why;
    const struct lysc_type *type = type_of(node);
    if (allowed)
        why = import_text(
            begins(message, "Unsatisfied length") ? "it must have %s" : "it must be %s", allowed);
    else if (type && type->basetype == LY_TYPE_IDENT)
        why = import_text("Noria does not know it");
    else if (!message || begins(message, "Unsatisfied pattern") || begins(message, "Invalid "))
        why = import_text("it has characters that Noria does not take here");
    else
        why = import_text("%s", message);
    free(allowed);
    return why;
}

bool import_is_text(const char *value)
{
    return yang_string_length(value, SIZE_MAX) == strlen(value);
}
