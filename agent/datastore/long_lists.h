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
 * An edited entry without the unchanged instances of its independent lists. The entry is valid if
 * this excerpt is.
 * @param before A valid version of the entry; may be NULL.
 * @return With one reference. NULL if the entry is small or valid, if something outside the
 *         independent lists has changed, or for want of memory.
 */
struct entry *long_lists_excerpt(const struct entry *before, const struct entry *edited);

/** Whether validation has left the node of an excerpt, and all below it, as it was. */
bool long_lists_untouched(const struct lyd_node *excerpt, const struct lyd_node *validated);

/**
 * A valid twin of an entry whose excerpt is valid and untouched. In entry.c.
 * @param[out] valid With one reference. The entry is its model, and both have the same tree.
 */
enum outcome entry_accept(const struct entry *entry, struct entry **valid, struct error *err);

/**
 * lyd_validate_module() with some instances of independent lists at a time: a rule of one instance
 * may have libyang pass over all its siblings.
 * @param[in,out] tree After a failure it has what is wrong, but may lack other instances.
 * @param node An entry's node in the tree.
 */
LY_ERR long_lists_validate(struct lyd_node **tree, struct lyd_node *node);

#endif
