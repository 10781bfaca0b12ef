/*
 * The text of a keepalived.conf(5) as statements: a line's words, and the block that it opens.
 *
 * Comments, quotes, lines that go on, definitions ($NAME=...), conditional lines (@ID), and
 * repeated ones (~SEQ, ~LST) and included files are dealt with here. What is not (random numbers)
 * is noted.
 */
#ifndef NORIA_IMPORT_KEEPALIVED_READ_H
#define NORIA_IMPORT_KEEPALIVED_READ_H

#include "importer/import.h"
#include "importer/keepalived/keepalived_grammar.h"

/** A line, and its block. */
struct statement {
    struct place place;
    const struct rule *rule; /**< Of its keyword; NULL: a value. */
    char *line;              /**< The words as they are written. Owned. */
    char **words;            /**< At least one, ended by NULL. Owned. */
    size_t count;
    bool block;              /**< Whether it opens a block. */
    bool left;               /**< It is left out, which is noted; only its name counts. */
    struct statement *child; /**< The block's first statement. Owned. */
    struct statement *next;  /**< Owned. */
};

/**
 * Read a text and the files that it includes, and go on where keepalived goes on: a keyword that it
 * does not know where it stands, a brace too many or too few are noted and passed over.
 * @param rules The keywords outside of all blocks; NULL: every word may open a block.
 * @return The first statement, to be freed with statements_free(); NULL: there is none.
 */
struct statement *keepalived_read(struct import *import, const char *text, const char *file,
                                  const struct rule *rules);

/** Free statements; NULL is legal. */
void statements_free(struct statement *first);

#endif
