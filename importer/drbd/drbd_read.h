/*
 * Parse the text of a drbd.conf(5) into statements. A statement is a list of words, followed by a
 * ';' or by a block.
 *
 * The parser handles comments, quotes and included files. Missing punctuation is reported once, and
 * parsing continues at the next statement.
 */
#ifndef NORIA_IMPORT_DRBD_READ_H
#define NORIA_IMPORT_DRBD_READ_H

#include "importer/import.h"

/** One statement of a drbd.conf, with the statements of its block. */
struct drbd_statement {
    struct place place;
    /**
     * The statement's words, at least one, owned by this struct. An unquoted '[', ']', ':' or '%'
     * counts as a separate word.
     */
    char **words;
    size_t count, room;
    bool block;  /**< Whether the statement has a block. */
    bool odd;    /**< A word is longer than drbdadm accepts. That has already been reported. */
    bool hidden; /**< The first word may be part of a secret, and must not appear in messages. */
    struct drbd_statement *child; /**< The first statement in the block, owned by this struct. */
    struct drbd_statement *next;  /**< The next statement, owned by this struct. */
};

/**
 * Parse a text and the files that it includes. Each file is read only once.
 * @return The first statement, which the caller frees with drbd_free(), or NULL if there is none.
 */
struct drbd_statement *drbd_read(struct import *import, const char *text, const char *file);

/**
 * Return a statement's first word for use in a message, or a placeholder if the word may be part of
 * a secret.
 */
const char *drbd_keyword(const struct drbd_statement *statement);

/** Free a list of statements, which may be NULL. */
void drbd_free(struct drbd_statement *first);

#endif
