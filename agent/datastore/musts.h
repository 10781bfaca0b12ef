/*
 * A fast evaluator for the simple YANG "must" rules of an entry.
 *
 * Together with structure.h, it is the quick way to validate an entry. A simple rule consists of
 * "and", "or", not(), contains(), and paths that are compared with a number, a quoted string or
 * another path. The result of contains() may be compared with another truth value. Operands that
 * short-circuit evaluation skips may be any XPath. Pure functions. Any thread.
 */
#ifndef NORIA_DATASTORE_MUSTS_H
#define NORIA_DATASTORE_MUSTS_H

#include <libyang/libyang.h>

/**
 * Check the "must" rules of a configuration entry's node and of its descendants. This includes the
 * default nodes that are stored once for all entries (schema/defaults.h).
 * @return true if all rules hold. false if a rule fails or is too complex; libyang must then
 *     decide.
 */
bool musts_hold(const struct lyd_node *instance);

#endif
