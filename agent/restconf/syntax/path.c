#include "agent/restconf/syntax/path.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

bool target_is_instance(const struct target *target)
{
    return target->node && target->node->schema == target->schema;
}

bool target_is_whole_list(const struct target *target)
{
    return target->schema && target->schema->nodetype & (LYS_LIST | LYS_LEAFLIST) &&
           !target_is_instance(target);
}

void target_enter(struct target *target, struct lyd_node *child)
{
    target->schema = child->schema;
    target->node = child;
    if (!target->tree)
        target->tree = child;
}

void target_clear(struct target *target)
{
    lyd_free_all(target->tree);
    *target = (struct target){0};
}

enum outcome path_decode(char *text, struct error *err)
{
    char *to = text;
    for (; *text; text++) {
        if (*text != '%') {
            *to++ = *text;
            continue;
        }
        if (!isxdigit((unsigned char)text[1]) || !isxdigit((unsigned char)text[2]) ||
            !strncmp(text, "%00", 3))
            return refuse(err, TAG_INVALID_VALUE, NULL,
                          "Two hexadecimal digits other than 00 must follow each %%: write the "
                          "sign itself as %%25.");
        *to++ = (char)strtoul((char[]){text[1], text[2], '\0'}, NULL, 16);
        text += 2;
    }
    *to = '\0';
    return DONE;
}

/* Reading. */

static enum outcome refuse_key_count(const struct lysc_node *schema, struct error *err)
{
    CLEANUP(text_free) struct text keys = {0};
    if (schema->nodetype == LYS_LEAFLIST)
        text_add_string(&keys, ",VALUE");
    for (const struct lysc_node *key = lysc_node_child(schema); lysc_is_key(key); key = key->next)
        text_printf(&keys, ",%s", key->name);
    if (keys.length)
        return refuse(
            err, TAG_INVALID_VALUE, NULL,
            "An entry is named as %s=%s. Within a key, write a comma as %%2C and a slash as "
            "%%2F.",
            schema->name, keys.data + 1);
    return refuse(err, TAG_INVALID_VALUE, NULL, "%s has no keys, so no entry of it can be named.",
                  schema->name);
}

/*
 * Split and decode the keys of a path segment.
 * @param text The part after "=", which is modified.
 * @param[out] values Pointers into `text`.
 */
static enum outcome read_keys(const struct lysc_node *schema, char *text, const char **values,
                              struct error *err)
{
    const size_t wanted = schema->nodetype == LYS_LEAFLIST ? 1 : node_key_count(schema);
    size_t count = 0;
    while (text && count < wanted && count < NODE_KEYS_MAX) {
        char *value = strsep(&text, ",");
        if (path_decode(value, err) != DONE)
            return REFUSED;
        values[count++] = value;
    }
    return text || count < wanted ? refuse_key_count(schema, err) : DONE;
}

/* Move the target along one path segment. The segment's text is modified. */
static enum outcome follow_segment(const struct models *models, char *segment,
                                   struct target *target, struct error *err)
{
    const char *values[NODE_KEYS_MAX] = {0};
    struct lyd_node *node = NULL;
    char *name = strsep(&segment, "="), *keys = segment;
    if (target_is_whole_list(target))
        return refuse_key_count(target->schema, err);
    if (target->schema && !(target->schema->nodetype & (LYS_CONTAINER | LYS_LIST)))
        return refuse(err, TAG_UNKNOWN_ELEMENT, NULL, "There is no resource below %s.",
                      target->schema->name);
    if (path_decode(name, err) != DONE)
        return REFUSED;
    const struct lysc_node *schema = node_find_qualified(models, target->schema, name, err);
    if (!schema || (keys && read_keys(schema, keys, values, err) != DONE))
        return REFUSED;
    if (!keys && !(schema->nodetype & (LYS_CONTAINER | LYS_RPC | LYS_ACTION))) {
        target->schema = schema;
        return DONE;
    }
    const enum outcome outcome = node_add(target->node, schema, values, &node, err);
    if (outcome == DONE)
        target_enter(target, node);
    return outcome;
}

enum outcome path_follow(const struct models *models, const char *path, struct target *target,
                         struct error *err)
{
    if (!*path)
        return DONE;
    if (*path != '/')
        return refuse(err, TAG_INVALID_VALUE, NULL, "A path begins with a slash.");
    char *copy = strdup(path + 1), *rest = copy;
    enum outcome outcome = copy ? DONE : fail_memory(err);
    while (outcome == DONE && rest && *rest)
        outcome = follow_segment(models, strsep(&rest, "/"), target, err);
    free(copy);
    return outcome;
}

/* Writing. */

static void write_key(const struct lyd_node *key, const char *separator, struct text *path)
{
    text_add_string(path, separator);
    for (const char *at = lyd_get_value(key); *at; at++) {
        const bool plain = isascii(*at) && (isalnum((unsigned char)*at) || strchr("-._~", *at));
        text_printf(path, plain ? "%c" : "%%%02X", (unsigned char)*at);
    }
}

void path_write(const struct lyd_node *node, struct text *path)
{
    const struct lyd_node *parent = lyd_parent(node);
    if (parent)
        path_write(parent, path);
    text_add_string(path, "/");
    if (!parent || parent->schema->module != node->schema->module)
        text_printf(path, "%s:", node->schema->module->name);
    text_add_string(path, node->schema->name);
    if (node->schema->nodetype == LYS_LEAFLIST)
        write_key(node, "=", path);
    for (const struct lyd_node *key = lyd_child(node); key && lysc_is_key(key->schema);
         key = key->next)
        write_key(key, key == lyd_child(node) ? "=" : ",", path);
}
