/*
 * The hash of a data node, for nodes that libyang has not made.
 *
 * libyang finds and compares nodes by their hashes, and does not export its lyd_hash(). Whoever
 * relies on this checks it against a node of libyang's first. Pure.
 */
#ifndef NORIA_SCHEMA_NODE_HASH_H
#define NORIA_SCHEMA_NODE_HASH_H

#include <libyang/libyang.h>

/** The hash of a leaf, a container, or an instance of a list with its keys. */
uint32_t node_hash(const struct lyd_node *node);

#endif
