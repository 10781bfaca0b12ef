/*
 * Parse the text of a keepalived.conf(5) into statements. A statement is the words of a line, and
 * the block that the line opens.
 *
 * The parser handles comments, quotes, continuation lines, definitions ($NAME=...), conditional
 * lines (@ID), repeated lines (~SEQ, ~LST) and included files. A random number becomes its
 * lowest value, which is reported.
 */
#ifndef NORIA_IMPORT_KEEPALIVED_READ_H
#define NORIA_IMPORT_KEEPALIVED_READ_H

#include "importer/import.h"
#include "importer/keepalived/keepalived_grammar.h"

/** One statement of a keepalived.conf: a line, and the block that it opens. */
struct statement {
    struct place place;
    /** The grammar rule of the keyword, or NULL if the line is a plain value. */
    const struct rule *rule;
    char *line;   /**< The words as the file writes them. Owned by this struct. */
    char **words; /**< At least one word, and then NULL. Owned by this struct. */
    size_t count;
    bool block; /**< Whether the statement opens a block. */
    /**
     * The statement has been reported as left out of the import. It stays in the list only so that
     * other statements can still look up its name.
     */
    bool left;
    struct statement *child; /**< The first statement in the block, owned by this struct. */
    struct statement *next;  /**< The next statement, owned by this struct. */
};

/**
 * Parse a text and the files that it includes. Errors that keepalived tolerates are reported and
 * skipped: a keyword that is unknown in its block, and a surplus or missing brace.
 * @param rules The grammar of the top level. NULL means that any word may open a block.
 * @return The first statement, which the caller frees with statements_free(), or NULL if there is
 *     none.
 */
struct statement *keepalived_read(struct import *import, const char *text, const char *file,
                                  const struct rule *rules);

/** Free a list of statements, which may be NULL. */
void statements_free(struct statement *first);

/** The end of a report about an unknown word. Each version of keepalived adds words. */
#define KEEPALIVED_MAY_OBEY "your keepalived may obey it, unless 'keepalived -t' complains"

/**
 * Report a statement with an unknown keyword as a difference.
 * @param block The enclosing block, or NULL at the top level.
 */
void keepalived_report_unknown(struct import *import, const struct statement *statement,
                               const struct statement *block);

#endif
