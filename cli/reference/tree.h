/*
 * Draw the tree diagrams of RFC 8340. libyang's own printer crashes on some modules in version 2,
 * and its output differs between versions. The context needs LY_CTX_SET_PRIV_PARSED, for the names
 * of types. The caller checks for write errors with ferror(). Any thread.
 */
#ifndef NORIA_CLI_REFERENCE_TREE_H
#define NORIA_CLI_REFERENCE_TREE_H

#include "cli/reference/nodes.h"

/** List the nodes of other modules to which a module adds children. */
struct nodes tree_augmented(const struct lys_module *module);

/** Draw a module's data nodes, augments, RPCs and notifications, with groupings expanded. */
void tree_write(FILE *out, const struct lys_module *module);

#endif
