/*
 * The text of a drbd.conf(5) as statements: words up to a ';', or words and the block behind them.
 *
 * Comments, quotes and included files are dealt with here, and so is punctuation that is missing:
 * it is noted once, and the reading goes on where the next statement begins.
 */
#ifndef NORIA_IMPORT_DRBD_READ_H
#define NORIA_IMPORT_DRBD_READ_H

#include "importer/import.h"

/** A statement. */
struct drbd_statement {
    struct place place;
    char **words; /**< At least one. A '[', ']', ':' or '%' outside of quotes is a word. Owned. */
    size_t count, room;
    bool block;                   /**< Whether it has a block. */
    bool odd;                     /**< A word is longer than drbdadm takes, which is noted. */
    bool hidden;                  /**< The first word may be a part of a secret. */
    struct drbd_statement *child; /**< The block's first statement. Owned. */
    struct drbd_statement *next;  /**< Owned. */
};

/**
 * Read a text and the files that it includes, each once.
 * @return The first statement, to be freed with drbd_free(); NULL: there is none.
 */
struct drbd_statement *drbd_read(struct import *import, const char *text, const char *file);

/** A statement's first word for a message, or a text in its place if it may be of a secret. */
const char *drbd_keyword(const struct drbd_statement *statement);

/** Free statements; NULL is legal. */
void drbd_free(struct drbd_statement *first);

#endif
