#include "agent/datastore/foreign.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/cleanup_tree.h"

static void free_texts(struct foreign_entry *entry)
{
    free(entry->path);
    free(entry->xml);
    free(entry->reason);
}

static void drop(struct foreign *foreign, size_t index)
{
    struct foreign_entry *at = &foreign->entries[index];
    free_texts(at);
    memmove(at, at + 1, (--foreign->count - index) * sizeof(*at));
}

void foreign_replaced(struct foreign *foreign, const char *path, uint32_t number)
{
    for (size_t i = foreign->count; i-- > 0;)
        if (foreign->entries[i].number == number && !strcmp(foreign->entries[i].path, path))
            drop(foreign, i);
}

enum outcome foreign_note(struct foreign *foreign, const char *path, uint32_t number,
                          const char *xml, const char *reason, struct error *err)
{
    foreign_replaced(foreign, path, number);
    char *copy = strdup(xml);
    if (!copy)
        return fail_memory(err);
    const struct foreign_entry entry = {
        .path = xstrdup(path), .number = number, .xml = copy, .reason = xstrdup(reason)};
    ARRAY_APPEND(foreign->entries, foreign->count, foreign->room, entry);
    return DONE;
}

/* Whether the first leaves of a list instance match the given key predicates. */
static bool begins_with(const struct lyd_node *instance, const char *key)
{
    const struct lyd_node *leaf = lyd_child(instance);
    for (; *key && leaf; leaf = leaf->next) {
        const char *name = LYD_NAME(leaf), *value = lyd_get_value(leaf);
        size_t name_length = strlen(name), length = value ? strlen(value) : 0;
        /* Match one predicate of the form [name='value']. */
        if (*key != '[' || strncmp(key + 1, name, name_length) != 0 ||
            strncmp(key + 1 + name_length, "=", 1) != 0 || !value ||
            strncmp(key + name_length + 3, value, length) != 0 ||
            strncmp(key + name_length + length + 4, "]", 1) != 0)
            return false;
        key += name_length + length + 5;
    }
    return !*key;
}

static bool has_key(const struct ly_ctx *ctx, const char *xml, const char *key)
{
    AUTO_TREE struct lyd_node *tree = NULL;
    if (!*key)
        return true;
    lyd_parse_data_mem(ctx, xml, LYD_XML, LYD_PARSE_ONLY | LYD_PARSE_OPAQ, 0, &tree);
    return tree && lyd_child(tree) && begins_with(lyd_child(tree), key);
}

void foreign_deleted(struct foreign *foreign, const struct ly_ctx *ctx, const char *path,
                     const char *key)
{
    for (size_t i = foreign->count; i-- > 0;)
        if (!strcmp(foreign->entries[i].path, path) && has_key(ctx, foreign->entries[i].xml, key))
            drop(foreign, i);
}

bool foreign_is_empty(const char *xml)
{
    const char *end = strchr(xml, '>');
    return !end || !strncmp(end + 1, "</", 2) || !end[1];
}

void foreign_clear(struct foreign *foreign)
{
    for (size_t i = 0; i < foreign->count; i++)
        free_texts(&foreign->entries[i]);
    free(foreign->entries);
    *foreign = (struct foreign){0};
}
