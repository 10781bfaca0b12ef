/*
 * Converts between configuration lines and a device group's per-member settings. These settings,
 * called rows here, are the entries of two lists in noria-group-sync: member-value overrides a leaf
 * on one member, and placement puts a list entry on certain members only. Such a line looks like
 * this:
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
 * Convert the tree that a line has set into settings for one group member. Each leaf becomes a
 * member-value entry, which overrides the leaf on that member. A list entry at which the line ends
 * becomes a placement entry, which puts it on that member.
 * @param tree The converted leaves are removed from it.
 * @param[out] rows The container group-sync with the new entries. The caller frees it.
 */
enum outcome member_line_rows(struct lyd_node *tree, const char *member, struct lyd_node **rows,
                              struct error *err);

/**
 * The inverse of member_line_rows(): return the tree that a "--member" line must set in order to
 * create `row`, an entry of member-value or placement.
 * @return A tree that the caller frees. NULL if `row` is not such an entry, or if no line would
 *     create exactly this entry.
 */
struct lyd_node *member_line_tree(const struct lyd_node *row);

#endif
