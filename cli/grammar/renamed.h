/*
 * Find the renames between two configurations. A configuration does not record a rename: the old
 * name is gone, and the new one is there. Pure functions. Any thread.
 */
#ifndef NORIA_CLI_RENAMED_H
#define NORIA_CLI_RENAMED_H

#include <libyang/libyang.h>
#include <stdio.h>

/**
 * Write a line such as "~ virtual-server shop is renamed to store" for each entry of `old` that
 * `new` has under another name.
 * @return A copy of `old` with these renames applied, which the caller frees. NULL if no line was
 *     written.
 */
struct lyd_node *renamed_write(FILE *out, const struct lyd_node *old, const struct lyd_node *new);

#endif
