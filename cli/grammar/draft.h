/*
 * A draft: a tree of configuration that lines of words change, as the schema reads them.
 *
 *     virtual-server web address 192.0.2.80 port 80 persistence timeout 300
 *
 * Behind the name of a list come its keys, behind that of a leaf its value; several leaves can
 * follow each other, and a container or an entry leads into it. Lines can be spelt as other
 * programs have it (respell.h). A value of one thread.
 */
#ifndef NORIA_CLI_DRAFT_H
#define NORIA_CLI_DRAFT_H

#include <libyang/libyang.h>
#include <stdbool.h>
#include <stddef.h>

#include "base/outcome.h"
#include "cli/grammar/line.h"
#include "cli/grammar/password.h"

/** A tree that is being written. */
struct draft {
    const struct ly_ctx *ctx; /**< The modules. Borrowed. */
    struct lyd_node *tree;    /**< Top-level nodes. Owned by whoever made the draft. */
    bool calls;               /**< A line is the call of an operation, with its input. */
    struct line *doubts;      /**< Gets warnings about values; borrowed, may be NULL. */
    /** Gets the passwords that lines name; borrowed. NULL: lines have to give keys and hashes. */
    struct passwords *passwords;
    /** Where in its text the line at hand ends, or NULL. A leaf's 'priv' says which line set it. */
    const char *line_end;
    const struct lysc_node *replaced; /**< The last leaf whose value an earlier line had set. */
};

/** Add a warning, as printf writes it, unless the draft has it or has enough. */
void draft_doubt(struct draft *draft, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/**
 * Do what a line says: add what it names, or give it another value.
 * @return REFUSED: the error names the word that is wrong; the tree may hold a part of the line.
 */
enum outcome draft_set(struct draft *draft, char *const *words, size_t count, struct error *err);

/** The same for a line that has only the schema's own names: none is respelt (respell.h). */
enum outcome draft_set_literally(struct draft *draft, char *const *words, size_t count,
                                 struct error *err);

/**
 * Delete what a line names: entries and containers with all that is in them; leaves of one place,
 * each with its value or without.
 * @return REFUSED: it is not there, or has another value.
 */
enum outcome draft_delete(struct draft *draft, char *const *words, size_t count, struct error *err);

/**
 * Do what all lines of a text say, each by draft_set(), or draft_delete() if it begins with
 * "delete"; one that begins with "set" is as one without. Two lines that give a leaf different
 * values, and a quote that runs over other lines, become warnings.
 * @param[out] line Number of the line that is wrong, if one is.
 */
enum outcome draft_read(struct draft *draft, const char *text, unsigned *line, struct error *err);

/**
 * The place that words lead to, as a tree of nothing but the containers, entries and keys on the
 * way: a subtree filter for what is there. A leaf at the end is left out.
 * @param[out] tree Owned by the caller; NULL: the top.
 */
enum outcome draft_path(const struct ly_ctx *ctx, char *const *words, size_t count,
                        struct lyd_node **tree, struct error *err);

/** The same of words that lead to an operation. */
enum outcome draft_path_to_call(const struct ly_ctx *ctx, char *const *words, size_t count,
                                struct lyd_node **tree, struct error *err);

#endif
