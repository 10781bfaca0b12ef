/*
 * A cursor that follows the names and keys of a line through a configuration tree. draft.c uses it
 * to set nodes, and draft_delete.c to delete them. Only one thread may use a cursor.
 */
#ifndef NORIA_CLI_WALK_H
#define NORIA_CLI_WALK_H

#include "cli/grammar/draft.h"
#include "cli/grammar/place.h"

/** The position that a line has reached so far. */
struct walk {
    struct draft *draft; /**< The configuration tree under construction. Borrowed. */
    struct place place;  /**< The current position in the schema. */
    struct lyd_node *at; /**< The data node at `place`, or NULL at the top level. */
    char *const *words;  /**< The words that are still to be read. Borrowed. */
    size_t count;        /**< The number of remaining words. */
    bool has_password;   /**< The line has named a password, which is not in the tree yet. */
};

/** Start a walk at the top level. */
struct walk walk_begin(struct draft *draft, char *const *words, size_t count);

/**
 * Return the first child of the current data node, or the first top-level node at the top level.
 * Return NULL if there is none.
 */
struct lyd_node *walk_siblings(const struct walk *walk);

/**
 * Consume the keys of a list from the words, and make an entry with them.
 * @param scaffold A temporary parent for the entry, which is not part of any tree. NULL for a
 *     top-level list.
 * @param[out] entry The new entry below `scaffold`. It has only its keys.
 * @return REFUSED if a key is missing or invalid.
 */
enum outcome walk_read_keys(struct walk *walk, const struct lysc_node *list,
                            struct lyd_node *scaffold, struct lyd_node **entry, struct error *err);

/**
 * Find a container, or find a list entry by the keys in the next words.
 * @param[out] found The node, or NULL if it does not exist.
 * @param[out] made If the node does not exist, receives a new node for walk_insert(), which the
 *     caller owns. May be NULL.
 */
enum outcome walk_find(struct walk *walk, const struct lysc_node *node, struct lyd_node **found,
                       struct lyd_node **made, struct error *err);

/** Insert a node from walk_find() at the current position. */
enum outcome walk_insert(struct walk *walk, struct lyd_node *made, struct error *err);

/** Descend into a child of the current position. */
void walk_enter(struct walk *walk, struct lyd_node *node);

#endif
