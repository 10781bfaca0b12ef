/*
 * Paths of resources (RFC 8040, 3.5.3).
 *
 * A path is split first, and each piece is then decoded once. Keys become values of nodes, and
 * never part of an XPath. Any thread, on targets of its own.
 */
#ifndef NORIA_RESTCONF_PATH_H
#define NORIA_RESTCONF_PATH_H

#include "agent/restconf/syntax/node.h"
#include "base/text.h"

/** What a path names. Zero-initialised, it is the datastore. End it with target_clear(). */
struct target {
    const struct lysc_node *schema; /**< NULL: the datastore. */
    struct lyd_node *tree;          /**< The instances on the path, with their keys. Owned. */
    /** The last of them: the target, or the parent of a leaf or of a whole list. */
    struct lyd_node *node;
};

/** Whether target->node is the target itself. */
bool target_is_instance(const struct target *target);

/** Whether a target is all entries of a list or leaf-list. */
bool target_is_whole_list(const struct target *target);

/** Make a new child of target->node the target. */
void target_enter(struct target *target, struct lyd_node *child);

/** Free what a target owns, and empty it. */
void target_clear(struct target *target);

/**
 * Follow a path, "/module:container/list=key,key", from a target on. "" and "/" lead nowhere.
 * @return REFUSED: unknown-element for a name that the modules lack, else invalid-value.
 */
enum outcome path_follow(const struct models *models, const char *path, struct target *target,
                         struct error *err);

/** Write the path of a node. */
void path_write(const struct lyd_node *node, struct text *path);

/** Undo the percent-encoding of a text, in its place. "+" is no blank. */
enum outcome path_decode(char *text, struct error *err);

#endif
