/*
 * Parses and writes the URL paths of resources (RFC 8040, 3.5.3).
 *
 * A path is split first, and each piece is then percent-decoded once. A list key from the URL is
 * only ever stored as the value of a data node, and never inserted into an XPath expression. Any
 * thread may call the functions on targets that it owns.
 */
#ifndef NORIA_RESTCONF_PATH_H
#define NORIA_RESTCONF_PATH_H

#include "agent/restconf/syntax/node.h"
#include "base/text.h"

/**
 * The resource that a path names. A zero-initialised target is the datastore. Free its contents
 * with target_clear().
 */
struct target {
    const struct lysc_node *schema; /**< NULL stands for the datastore. */
    /** The data nodes along the path, with their keys. The target owns them. */
    struct lyd_node *tree;
    /**
     * The deepest node of `tree`. It is the target itself, or its parent if the target is a leaf or
     * a whole list.
     */
    struct lyd_node *node;
};

/** Whether target->node is the resource that the URL names, rather than that resource's parent. */
bool target_is_instance(const struct target *target);

/** Return whether the target is a whole list or leaf-list, rather than one entry. */
bool target_is_whole_list(const struct target *target);

/** Make `child`, a newly created child of target->node, the target. */
void target_enter(struct target *target, struct lyd_node *child);

/** Free what a target owns, and empty it. */
void target_clear(struct target *target);

/**
 * Move a target along a relative path such as "/module:container/list=key,key". The paths "" and
 * "/" leave the target unchanged.
 * @return REFUSED for a bad path. The tag is unknown-element for a name that no module has, and
 *     otherwise invalid-value.
 */
enum outcome path_follow(const struct models *models, const char *path, struct target *target,
                         struct error *err);

/** Append the RESTCONF path of a node to `path`. */
void path_write(const struct lyd_node *node, struct text *path);

/** Decode percent-encoding in place. A "+" is not turned into a space. */
enum outcome path_decode(char *text, struct error *err);

#endif
