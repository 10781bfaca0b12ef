/*
 * A list entry that is named after a type, such as "check tcp", gets that type unless it has
 * another one. The type is a container in the entry's mandatory choice. Any thread.
 */
#ifndef NORIA_CLI_IMPLIED_TYPE_H
#define NORIA_CLI_IMPLIED_TYPE_H

#include <libyang/libyang.h>

#include "base/outcome.h"

/**
 * Give each entry without a type the type that it is named after. implied_type_entries() still
 * finds these entries, but not their copies.
 */
enum outcome implied_type_add(struct lyd_node *tree, struct error *err);

/**
 * Find the entries of an edit that are named after a type, and for which the user has given none.
 * @param[out] entries Receives nodes of `edit`. The caller erases the set.
 */
void implied_type_entries(const struct lyd_node *edit, struct ly_set *entries);

/**
 * Copy an edit. In the copy, each of `entries` has the type that it is named after only if it has
 * no type in `present`.
 * @param entries From implied_type_entries().
 * @param present The configuration that the edit will be merged into. May be NULL.
 * @param[out] copy The caller frees it, also after an error.
 */
enum outcome implied_type_settle(const struct lyd_node *edit, const struct ly_set *entries,
                                 const struct lyd_node *present, struct lyd_node **copy,
                                 struct error *err);

#endif
