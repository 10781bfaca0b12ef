/*
 * Reading the configuration: entries by their path and name, and leaves as text, number or flag.
 *
 * Any thread. Results are borrowed from the snapshot or the node. A node may be NULL, and a path
 * may be of a module that is not loaded: nothing is found then.
 */
#ifndef NORIA_DATASTORE_LOOKUP_H
#define NORIA_DATASTORE_LOOKUP_H

#include "agent/datastore/snapshot.h"

/** The entries of one list of a snapshot, ordered by key. */
struct entry_list {
    struct entry *const *entries;
    size_t count;
};

/** All entries of a list. @param list Its path, "/noria-volume:volumes/resource". */
struct entry_list lookup_list(const struct schema *schema, const struct snapshot *snapshot,
                              const char *list);

/** For loops over the entries of a list. The outer loop only declares the cursor. */
#define EACH_ENTRY(SCHEMA, SNAPSHOT, LIST, ENTRY)                                                  \
    for (struct entry_list ENTRY##_rest = lookup_list(SCHEMA, SNAPSHOT, LIST); ENTRY##_rest.count; \
         ENTRY##_rest.count = 0)                                                                   \
        for (const struct entry *ENTRY; ENTRY##_rest.count-- && (ENTRY = *ENTRY##_rest.entries++);)

/** The entry of a list whose key is the leaf 'name', or NULL. @param name May be NULL. */
const struct entry *lookup_entry(const struct schema *schema, const struct snapshot *snapshot,
                                 const char *list, const char *name);

/** The node of lookup_entry(), or NULL. */
const struct lyd_node *lookup_node(const struct schema *schema, const struct snapshot *snapshot,
                                   const char *list, const char *name);

/** A top-level container without its lists, or NULL. @param path "/noria-volume:volumes". */
const struct lyd_node *lookup_container(const struct schema *schema,
                                        const struct snapshot *snapshot, const char *path);

/** The instance of a list below a node whose leaf 'name' has a value, or NULL. */
const struct lyd_node *lookup_child(const struct lyd_node *parent, const char *list,
                                    const char *name);

/** How many instances of a list or leaf-list a node has. */
size_t lookup_count(const struct lyd_node *parent, const char *list);

/** leaf_value(), or the fallback if the leaf is absent. */
const char *leaf_value_or(const struct lyd_node *node, const char *path, const char *fallback);

/** An unsigned leaf, or the fallback if it is absent. */
uint64_t leaf_number_or(const struct lyd_node *node, const char *path, uint64_t fallback);

/** An unsigned leaf; 0 if it is absent. */
uint64_t leaf_number(const struct lyd_node *node, const char *path);

/** A boolean leaf; false if it is absent. */
bool leaf_flag(const struct lyd_node *node, const char *path);

#endif
