/*
 * Secrets that a saved configuration lacks. Lines have a comment in a secret's place, JSON and XML
 * the annotation noria-agent:withheld, so that 'load' does not open a door in silence. Pure
 * functions; any thread.
 */
#ifndef NORIA_CLI_WITHHELD_H
#define NORIA_CLI_WITHHELD_H

#include <libyang/libyang.h>
#include <stdbool.h>

#include "base/outcome.h"

/** What ends the comment that stands for a secret in lines. */
#define WITHHELD_COMMENT " is set, and not shown"

/** Replace the secrets below the top-level nodes by annotations. @return Whether there were any. */
bool withheld_mark(struct lyd_node *tree);

/** Whether a tree has such annotations. */
bool withheld_is_marked(const struct lyd_node *tree);

/**
 * Check that each secret which a file has left out is in the file after all, or configured already.
 * Takes the annotations out of the tree.
 * @param lines The file's text if it has lines, else NULL.
 * @param tree What the file configures.
 * @param present The configuration that the file is loaded into.
 * @return REFUSED: it names the secrets.
 */
enum outcome withheld_check(const struct ly_ctx *ctx, const char *lines, struct lyd_node *tree,
                            const struct lyd_node *present, struct error *err);

/**
 * Take those secrets out of the present configuration that another tree lacks, so that the edit
 * between the two leaves them alone.
 */
void withheld_keep(struct lyd_node *present, const struct lyd_node *tree);

#endif
