/*
 * A way through a tree of configuration, along names and keys: what draft.c goes to set, and
 * draft_delete.c to delete. A value of one thread.
 */
#ifndef NORIA_CLI_WALK_H
#define NORIA_CLI_WALK_H

#include "cli/grammar/draft.h"
#include "cli/grammar/place.h"

/** Where a line has led to so far. */
struct walk {
    struct draft *draft; /**< The tree. Borrowed. */
    struct place place;  /**< The place in the schema. */
    struct lyd_node *at; /**< The node of that place; NULL: the top. */
    char *const *words;  /**< What is still to be read. Borrowed. */
    size_t count;        /**< How many words that are. */
    bool has_password;   /**< The line has named a password, which is not in the tree yet. */
};

/** Begin at the top. */
struct walk walk_begin(struct draft *draft, char *const *words, size_t count);

/** The nodes at the place, or NULL. */
struct lyd_node *walk_siblings(const struct walk *walk);

/**
 * Take the keys of a list from the words.
 * @param scaffold A parent for an entry that is in no tree; NULL for a list at the top.
 * @param[out] entry The entry with its keys alone, in the scaffold.
 * @return REFUSED: a key is missing or wrong.
 */
enum outcome walk_read_keys(struct walk *walk, const struct lysc_node *list,
                            struct lyd_node *scaffold, struct lyd_node **entry, struct error *err);

/**
 * Find a container, or an entry by the keys that the words have next.
 * @param[out] found NULL: it is not there.
 * @param[out] made If not NULL and the node is not there, the node to be put there; owned by the
 * caller.
 */
enum outcome walk_find(struct walk *walk, const struct lysc_node *node, struct lyd_node **found,
                       struct lyd_node **made, struct error *err);

/** Put a node that walk_find() has made at the place. */
enum outcome walk_insert(struct walk *walk, struct lyd_node *made, struct error *err);

/** Go into a node at the place. */
void walk_enter(struct walk *walk, struct lyd_node *node);

#endif
