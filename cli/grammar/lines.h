/*
 * Configuration as lines: what draft_set() reads, and the difference of two trees.
 *
 *     virtual-server web address 192.0.2.80 port 80 scheduler wrr
 *     virtual-server web real-server 10.0.0.1 80 weight 5
 *
 * The leaves of a place share a line up to a width. Of secrets a comment says that they are there.
 * Pure functions; any thread.
 */
#ifndef NORIA_CLI_LINES_H
#define NORIA_CLI_LINES_H

#include <libyang/libyang.h>
#include <stdbool.h>
#include <stdio.h>

/** How to write lines. */
struct lines_style {
    const char *removed; /**< In front of a line that is only in the old tree; NULL is "- ". */
    const char *added;   /**< In front of a line that is only in the new tree; NULL is "+ ". */
    const char *end;     /**< Behind each of them, as to end a colour; NULL is nothing. */
    bool secrets;        /**< They are written as any other value. */
};

/** Write the lines of a tree: of all siblings from the first. @param tree May be NULL. */
void lines_write(FILE *out, const struct lyd_node *tree);

/** The same with the values of secrets. */
void lines_write_with_secrets(FILE *out, const struct lyd_node *tree);

/**
 * Write what differs between two trees.
 * @param style NULL: "- " and "+ ".
 * @return Whether they differ.
 */
bool lines_write_difference(FILE *out, const struct lyd_node *old, const struct lyd_node *new,
                            const struct lines_style *style);

#endif
