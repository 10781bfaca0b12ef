/*
 * Member values and placements of a device group (noria-group-sync) as lines:
 *
 *     --member bravo vrrp instance web priority 90
 *
 * Pure functions; any thread.
 */
#ifndef NORIA_CLI_MEMBER_LINE_H
#define NORIA_CLI_MEMBER_LINE_H

#include <libyang/libyang.h>

#include "base/outcome.h"

/** The word with which such a line begins, before the member's name. */
#define MEMBER_LINE_OPTION "--member"

/**
 * Make rows of what a line has set: its leaves become member values, and an entry at which it ends
 * is placed on the member.
 * @param tree Loses those leaves.
 * @param[out] rows The container group-sync; to be freed.
 */
enum outcome member_line_rows(struct lyd_node *tree, const char *member, struct lyd_node **rows,
                              struct error *err);

/**
 * The other way: what the line of a row sets.
 * @return To be freed; NULL if the node is no row, or no line would make exactly this row.
 */
struct lyd_node *member_line_tree(const struct lyd_node *row);

#endif
