/*
 * Fast validation of an entry with long lists, such as a virtual server with 5,000 real servers.
 *
 * A list or leaf-list directly below an entry is "independent" if no YANG constraint counts,
 * compares or refers to its instances. The validity of one instance then does not depend on the
 * others, so libyang need not see them all at once. Pure functions; any thread.
 */
#ifndef NORIA_DATASTORE_LONG_LISTS_H
#define NORIA_DATASTORE_LONG_LISTS_H

#include "agent/datastore/entry.h"

/**
 * Like lyd_validate_module(), but validate a long list in batches if no YANG constraint relates its
 * instances to each other. This is faster, because a constraint of one instance can make libyang
 * scan all its siblings.
 * @param[in,out] tree After a failure it still has the invalid node, but may lack other instances.
 * @param node The node of the configuration entry, within `tree`.
 */
LY_ERR long_lists_validate(struct lyd_node **tree, struct lyd_node *node);

#endif
