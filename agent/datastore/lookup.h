/*
 * Helpers that read the configuration: they find entries by path and name, and read leaves as text,
 * number or flag.
 *
 * Any thread. Results are borrowed from the snapshot or the node. A node may be NULL, and a path
 * may belong to a module that is not loaded; in both cases nothing is found.
 */
#ifndef NORIA_DATASTORE_LOOKUP_H
#define NORIA_DATASTORE_LOOKUP_H

#include "agent/datastore/snapshot.h"

/** The entries of one list of a snapshot, ordered by key. */
struct entry_list {
    struct entry *const *entries;
    size_t count;
};

/**
 * Return all entries of a list.
 * @param list The list's path, such as "/noria-volume:volumes/resource".
 */
struct entry_list lookup_list(const struct schema *schema, const struct snapshot *snapshot,
                              const char *list);

/** Loop over the entries of a list. The outer 'for' only declares the cursor. */
#define EACH_ENTRY(SCHEMA, SNAPSHOT, LIST, ENTRY)                                                  \
    for (struct entry_list ENTRY##_rest = lookup_list(SCHEMA, SNAPSHOT, LIST); ENTRY##_rest.count; \
         ENTRY##_rest.count = 0)                                                                   \
        for (const struct entry *ENTRY; ENTRY##_rest.count-- && (ENTRY = *ENTRY##_rest.entries++);)

/**
 * Return the entry with the given name, in a list whose key is the leaf "name". Return NULL if
 * there is no such entry.
 * @param name May be NULL.
 */
const struct entry *lookup_entry(const struct schema *schema, const struct snapshot *snapshot,
                                 const char *list, const char *name);

/** Like lookup_entry(), but return the entry's node, or NULL. */
const struct lyd_node *lookup_node(const struct schema *schema, const struct snapshot *snapshot,
                                   const char *list, const char *name);

/**
 * Return a top-level container, or NULL if it is absent. The lists in the container are stored
 * separately, and are not part of the result.
 * @param path For example "/noria-volume:volumes".
 */
const struct lyd_node *lookup_container(const struct schema *schema,
                                        const struct snapshot *snapshot, const char *path);

/** Return the instance of a child list whose leaf 'name' equals the given name, or NULL. */
const struct lyd_node *lookup_child(const struct lyd_node *parent, const char *list,
                                    const char *name);

/** How many instances of a list or leaf-list a node has. */
size_t lookup_count(const struct lyd_node *parent, const char *list);

/** Like leaf_value(), but return the fallback if the leaf is absent. */
const char *leaf_value_or(const struct lyd_node *node, const char *path, const char *fallback);

/** Return the value of an unsigned leaf, or the fallback if the leaf is absent. */
uint64_t leaf_number_or(const struct lyd_node *node, const char *path, uint64_t fallback);

/** Return the value of an unsigned leaf, or 0 if the leaf is absent. */
uint64_t leaf_number(const struct lyd_node *node, const char *path);

/** Return the value of a boolean leaf, or false if the leaf is absent. */
bool leaf_flag(const struct lyd_node *node, const char *path);

#endif
