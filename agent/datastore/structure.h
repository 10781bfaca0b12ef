/*
 * The structure of an entry: its choices, mandatory nodes, numbers of instances and defaults.
 *
 * With musts.h this is the quick way to validate an entry. It never refuses one: where something is
 * wrong or unusual, it leaves the entry to libyang. Pure; any thread.
 */
#ifndef NORIA_DATASTORE_STRUCTURE_H
#define NORIA_DATASTORE_STRUCTURE_H

#include <libyang/libyang.h>
#include <stdbool.h>

/**
 * Check the structure of a tree. If it is right, add the defaults that are not shared
 * (schema/defaults.h), and mark the nodes as libyang's validation does.
 * @param tree A top-level container with one instance of a list, of the caller's own.
 * @return false if libyang has to decide: also on "when", references, "unique" and metadata, and
 *         for want of memory.
 */
bool structure_complete(struct lyd_node *tree);

#endif
