/*
 * Convert between configuration lines and the "rows" of a device group, which are the entries of
 * member-value and placement in noria-group-sync. Such a line looks like this:
 *
 *     --member bravo vrrp instance web priority 90
 *
 * Pure functions. Any thread.
 */
#ifndef NORIA_CLI_MEMBER_LINE_H
#define NORIA_CLI_MEMBER_LINE_H

#include <libyang/libyang.h>

#include "base/outcome.h"

/** The first word of a line for one member. The member's name follows. */
#define MEMBER_LINE_OPTION "--member"

/**
 * Convert the tree that a line has set into rows for one member. Each leaf becomes a member-value.
 * A list entry at which the line ends becomes a placement on the member.
 * @param tree The converted leaves are removed from it.
 * @param[out] rows The container group-sync. The caller frees it.
 */
enum outcome member_line_rows(struct lyd_node *tree, const char *member, struct lyd_node **rows,
                              struct error *err);

/**
 * The inverse of member_line_rows(): return the tree that the line for a row would set.
 * @return A tree that the caller frees. NULL if the node is not a row, or if no line would make
 *     exactly this row.
 */
struct lyd_node *member_line_tree(const struct lyd_node *row);

#endif
