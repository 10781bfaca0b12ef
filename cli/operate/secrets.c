/*
 * Secrets that a text must not have.
 */
#include "cli/operate/secrets.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "cli/grammar/place.h"

#define SHORT 4

static bool add(struct secrets *secrets, const char *value)
{
    if (!value || !*value)
        return true;
    if (!array_grow(&secrets->values, secrets->count, &secrets->room, sizeof(*secrets->values)))
        return false;
    char *copy = strdup(value);
    if (copy)
        secrets->values[secrets->count++] = copy;
    return copy;
}

/* Of a list that is secret, its keys are; numbers and the like tell nothing. */
static bool is_secret(const struct lysc_node *node)
{
    if (!(node->nodetype & LYD_NODE_TERM))
        return false;
    LY_DATA_TYPE type = ((const struct lysc_node_leaf *)node)->type->basetype;
    bool text = type == LY_TYPE_STRING || type == LY_TYPE_UNION || type == LY_TYPE_BINARY ||
                type == LY_TYPE_LEAFREF;
    return text && (place_is_secret(node) ||
                    (node->flags & LYS_KEY && node->parent && place_is_secret(node->parent)));
}

bool secrets_collect(struct secrets *secrets, const struct lyd_node *siblings)
{
    for (const struct lyd_node *node = siblings; node; node = node->next)
        if ((node->schema && is_secret(node->schema) && !(node->flags & LYD_DEFAULT) &&
             !add(secrets, lyd_get_value(node))) ||
            !secrets_collect(secrets, lyd_child(node)))
            return false;
    return true;
}

static bool is_word(const char *text, const char *at, size_t length)
{
    return (at == text || !isalnum((unsigned char)at[-1])) && !isalnum((unsigned char)at[length]);
}

void secrets_blot(const struct secrets *secrets, char *text)
{
    for (size_t i = 0; i < secrets->count; i++) {
        size_t length = strlen(secrets->values[i]);
        for (char *at = text; (at = strstr(at, secrets->values[i])); at += length)
            if (length >= SHORT || is_word(text, at, length))
                memset(at, '*', length);
    }
}

void secrets_clear(struct secrets *secrets)
{
    for (size_t i = 0; i < secrets->count; i++)
        free(secrets->values[i]);
    free(secrets->values);
    *secrets = (struct secrets){0};
}
