/*
 * What can come next in a line: for completion, and for "?". Pure functions; any thread.
 */
#ifndef NORIA_CLI_NEXT_H
#define NORIA_CLI_NEXT_H

#include <libyang/libyang.h>
#include <stdbool.h>
#include <stddef.h>

#include "base/outcome.h"

/** Something that can come next. */
struct next_word {
    char *word;  /**< The word; NULL: any value of a kind, which "about" describes. Owned. */
    char *about; /**< What it means, in a line. Owned. */
};

/** All that can come next; zero-initialise it and end it with next_clear(). */
struct next {
    struct next_word *words; /**< Owned. */
    size_t count;            /**< How many there are. */
    size_t room;             /**< For how many there is room. */
};

/** What a line does. */
enum next_purpose {
    NEXT_SET,    /**< Any name can follow, and any value. */
    NEXT_EXISTS, /**< What is there can follow: to be shown, or deleted. */
    NEXT_CALL,   /**< What leads to an operation can follow, of entries those that are there. */
};

/**
 * Find what can come next.
 * @param tree The configuration, for NEXT_CALL with state: of it come keys and values that exist.
 * May be NULL.
 * @param words What stands in front, whole words all.
 * @return REFUSED: these words are wrong already.
 */
enum outcome next_find(const struct ly_ctx *ctx, const struct lyd_node *tree,
                       enum next_purpose purpose, char *const *words, size_t count,
                       struct next *next, struct error *err);

/**
 * What of the tree next_find() needs to know keys and values that exist.
 * @param[out] filter A subtree filter, owned by the caller; NULL: nothing is needed.
 */
enum outcome next_filter(const struct ly_ctx *ctx, enum next_purpose purpose, char *const *words,
                         size_t count, struct lyd_node **filter, struct error *err);

/** Free all that was found. */
void next_clear(struct next *next);

#endif
