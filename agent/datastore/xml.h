/*
 * Prints the XML of an entry exactly as libyang's printer does, at a fifth of the cost.
 *
 * Pure functions; any thread.
 */
#ifndef NORIA_DATASTORE_XML_H
#define NORIA_DATASTORE_XML_H

#include <libyang/libyang.h>

/**
 * Print a subtree as XML without white space, with explicit values only. The result equals that of
 * lyd_print_mem() with LYD_PRINT_SHRINK, and is "" where libyang prints nothing. All nodes must
 * have a schema node.
 * @return A string that the caller frees, or NULL if out of memory.
 */
char *xml_of(const struct lyd_node *node);

#endif
