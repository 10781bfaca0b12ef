/*
 * A new name for a list entry in a tree of configuration. Pure functions; any thread.
 */
#ifndef NORIA_CLI_RENAME_H
#define NORIA_CLI_RENAME_H

#include <libyang/libyang.h>

#include "base/outcome.h"

/**
 * Give an entry another name. All that names it follows: references, member values, placements,
 * rules of access control, thresholds, and the checks of real servers that replace a check.
 * @param tree The whole configuration; its first node stays. It may be half changed after an error.
 * @param place The way to the entry, as draft_path() gives it.
 * @return REFUSED: there is no such entry, the name is wrong or taken, or a new name would stop a
 *         service or touch data. The error then names the safe way.
 */
enum outcome rename_entry(struct lyd_node *tree, const struct lyd_node *place, const char *name,
                          struct error *err);

/** The node at which a way of draft_path() ends; NULL for NULL. Borrowed. */
const struct lyd_node *rename_end_of(const struct lyd_node *place);

#endif
