/*
 * Collect secret values, and mask them in any text.
 */
#include "cli/operate/secrets.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "cli/grammar/place.h"

#define SHORT 4

/*
 * Return whether a leaf's value must be masked: the leaf is secret, or is a key of a secret list.
 * Numbers and similar types are not masked, as they reveal nothing.
 */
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

static void collect(struct secrets *secrets, const struct lyd_node *siblings)
{
    for (const struct lyd_node *node = siblings; node; node = node->next) {
        const bool secret = node->schema && is_secret(node->schema) && !(node->flags & LYD_DEFAULT);
        const char *value = secret ? lyd_get_value(node) : NULL;
        if (value && *value)
            ARRAY_APPEND(secrets->values, secrets->count, secrets->room, xstrdup(value));
        collect(secrets, lyd_child(node));
    }
}

static int compare_values(const void *a, const void *b)
{
    return strcmp(*(char *const *)a, *(char *const *)b);
}

void secrets_collect(struct secrets *secrets, const struct lyd_node *siblings)
{
    collect(secrets, siblings);
    if (secrets->count)
        qsort(secrets->values, secrets->count, sizeof(*secrets->values), compare_values);
}

/*
 * Binary search: return the index of the first secret in [low, high) whose byte at index `position`
 * is at least `byte`. All secrets in that range have the same prefix up to `position`.
 */
static size_t first_with(const struct secrets *secrets, size_t low, size_t high, size_t position,
                         int byte)
{
    while (low < high) {
        const size_t middle = low + (high - low) / 2;
        if ((unsigned char)secrets->values[middle][position] < byte)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

/* Return the length of the longest secret that the text begins with, or 0 if there is none. */
static size_t secret_at(const struct secrets *secrets, const char *text, bool begins_word)
{
    size_t low = 0, high = secrets->count, longest = 0;
    for (size_t length = 0; low < high; length++) {
        const int byte = (unsigned char)text[length];
        if (!secrets->values[low][length] && (length >= SHORT || (begins_word && !isalnum(byte))))
            longest = length;
        if (!byte)
            break;
        low = first_with(secrets, low, high, length, byte);
        high = first_with(secrets, low, high, length, byte + 1);
    }
    return longest;
}

/*
 * Search for all secrets in a single pass, because both the number of secrets and the size of the
 * text grow with the configuration.
 */
void secrets_blot(const struct secrets *secrets, char *text)
{
    const char *end = text; /* The end of the secrets found so far. Secrets may overlap. */
    for (char *at = text; secrets->count && *at; at++) {
        const size_t length = secret_at(secrets, at, at == text || !isalnum((unsigned char)at[-1]));
        if (at + length > end)
            end = at + length;
        if (at < end)
            *at = '*';
    }
}

void secrets_clear(struct secrets *secrets)
{
    for (size_t i = 0; i < secrets->count; i++)
        free(secrets->values[i]);
    free(secrets->values);
    *secrets = (struct secrets){0};
}
