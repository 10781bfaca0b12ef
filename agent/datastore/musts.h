/*
 * The "must" rules of an entry, as far as they are simple.
 *
 * With structure.h this is the quick way to validate an entry. A simple rule has "and", "or",
 * not(), contains(), and paths that it compares with a number, a literal or another path. What
 * need not be evaluated may be any XPath. Pure; any thread.
 */
#ifndef NORIA_DATASTORE_MUSTS_H
#define NORIA_DATASTORE_MUSTS_H

#include <libyang/libyang.h>
#include <stdbool.h>

/**
 * Whether all rules of an entry's node, of the nodes below it and of their shared defaults hold.
 * @return false if libyang has to decide: one does not hold, or is not simple.
 */
bool musts_hold(const struct lyd_node *instance);

#endif
