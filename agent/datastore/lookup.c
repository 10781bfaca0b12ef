#include "agent/datastore/lookup.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/child_index.h"

/* The buffer size for a key. An entry with a longer key is found by scanning the whole list. */
#define KEY_SIZE 320

struct entry_list lookup_list(const struct schema *schema, const struct snapshot *snapshot,
                              const char *list)
{
    const struct unit *unit = schema_unit_find(schema, list);
    size_t count = 0, first = unit ? snapshot_range(snapshot, unit, &count) : 0;
    return (struct entry_list){&snapshot->entries[first], count};
}

const struct entry *lookup_entry(const struct schema *schema, const struct snapshot *snapshot,
                                 const char *list, const char *name)
{
    const struct unit *unit = name ? schema_unit_find(schema, list) : NULL;
    if (!unit)
        return NULL;
    char key[KEY_SIZE];
    const char quote = strchr(name, '\'') ? '"' : '\''; /* as in entry_key_of() */
    if (snprintf(key, sizeof(key), "[name=%c%s%c]", quote, name, quote) < (int)sizeof(key))
        return snapshot_find(snapshot, unit, key);
    EACH_ENTRY(schema, snapshot, list, entry)
        if (leaf_is(entry->node, "name", name))
            return entry;
    return NULL;
}

const struct lyd_node *lookup_node(const struct schema *schema, const struct snapshot *snapshot,
                                   const char *list, const char *name)
{
    const struct entry *entry = lookup_entry(schema, snapshot, list, name);
    return entry ? entry->node : NULL;
}

const struct lyd_node *lookup_container(const struct schema *schema,
                                        const struct snapshot *snapshot, const char *path)
{
    const struct entry_list list = lookup_list(schema, snapshot, path);
    return list.count ? list.entries[0]->node : NULL;
}

const struct lyd_node *lookup_child(const struct lyd_node *parent, const char *list,
                                    const char *name)
{
    const struct lyd_node *first = child_node(parent, list), *key = lyd_child(first);
    if (key && lysc_is_key(key->schema) && !lysc_is_key(key->schema->next) &&
        !strcmp(key->schema->name, "name"))
        return child_with_keys(first, (const char *[]){name, NULL});
    for (const struct lyd_node *child = first; child; child = next_of_name(child))
        if (leaf_is(child, "name", name))
            return child;
    return NULL;
}

size_t lookup_count(const struct lyd_node *parent, const char *list)
{
    size_t count = 0;
    CHILDREN(parent, list, child)
        count++;
    return count;
}

const char *leaf_value_or(const struct lyd_node *node, const char *path, const char *fallback)
{
    const char *value = leaf_value(node, path);
    return value ? value : fallback;
}

uint64_t leaf_number_or(const struct lyd_node *node, const char *path, uint64_t fallback)
{
    const char *value = leaf_value(node, path);
    return value ? strtoull(value, NULL, 10) : fallback;
}

uint64_t leaf_number(const struct lyd_node *node, const char *path)
{
    return leaf_number_or(node, path, 0);
}

bool leaf_flag(const struct lyd_node *node, const char *path)
{
    return leaf_is(node, path, "true");
}
