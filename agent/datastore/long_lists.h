/*
 * Validation of an entry with long lists, such as a virtual server with 5,000 real servers.
 *
 * A list or leaf-list right below an entry is independent if no rule counts, compares or names its
 * instances. Whether one instance is valid then does not depend on the others, so libyang need not
 * see them all at once. Pure functions; any thread.
 */
#ifndef NORIA_DATASTORE_LONG_LISTS_H
#define NORIA_DATASTORE_LONG_LISTS_H

#include "agent/datastore/entry.h"

/**
 * lyd_validate_module() with some instances of independent lists at a time: a rule of one instance
 * may have libyang pass over all its siblings.
 * @param[in,out] tree After a failure it has what is wrong, but may lack other instances.
 * @param node An entry's node in the tree.
 */
LY_ERR long_lists_validate(struct lyd_node **tree, struct lyd_node *node);

#endif
