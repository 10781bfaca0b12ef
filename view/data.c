#include "view/data.h"

#include <stdlib.h>
#include <string.h>

static bool has_name(const struct lyd_node *node, const char *name, size_t length)
{
    const char *own = LYD_NAME(node);
    return !strncmp(own, name, length) && !own[length];
}

struct lyd_node *data_sibling(const struct lyd_node *first, const char *name)
{
    const struct lyd_node *node = first;
    while (node && !has_name(node, name, strlen(name)))
        node = node->next;
    return (struct lyd_node *)node;
}

struct lyd_node *data_find(const struct lyd_node *node, const char *path)
{
    while (node && *path) {
        size_t length = strcspn(path, "/");
        for (node = lyd_child(node); node && !has_name(node, path, length);)
            node = node->next;
        path += length + (path[length] == '/');
    }
    return (struct lyd_node *)node;
}

const char *data_text(const struct lyd_node *node, const char *path)
{
    const struct lyd_node *found = data_find(node, path);
    const char *value = found ? lyd_get_value(found) : NULL;
    return value ? value : "";
}

const char *data_identity(const struct lyd_node *node, const char *path)
{
    const char *text = data_text(node, path), *colon = strchr(text, ':');
    return colon ? colon + 1 : text;
}

uint64_t data_number(const struct lyd_node *node, const char *path)
{
    return strtoull(data_text(node, path), NULL, 10);
}

bool data_is(const struct lyd_node *node, const char *path, const char *value)
{
    return !strcmp(data_text(node, path), value);
}

size_t data_count(const struct lyd_node *node, const char *name)
{
    size_t count = 0;
    DATA_FOR(node, name, entry)
        count++;
    return count;
}

struct lyd_node *data_next(const struct lyd_node *node)
{
    return data_sibling(node->next, LYD_NAME(node));
}
