/*
 * The tokens of a drbd.conf(5), as the scanner of drbdadm 9.22 cuts them.
 */
#ifndef NORIA_IMPORT_DRBD_TOKEN_H
#define NORIA_IMPORT_DRBD_TOKEN_H

#include "importer/import.h"

enum drbd_token_kind { DRBD_END, DRBD_WORD, DRBD_OPEN, DRBD_CLOSE, DRBD_SEMICOLON };

/** A token. */
struct drbd_token {
    enum drbd_token_kind kind;
    struct place place;
    char *text;  /**< Of a word, without its quotes. To be freed by whoever takes the token. */
    bool first;  /**< Whether it is the first of its line. */
    bool odd;    /**< Whether the word is longer than drbdadm takes. */
    bool hidden; /**< Whether the word may be a part of a secret, and must not be printed. */
};

/** What is being cut; begin with the text, and the place of its first line. */
struct drbd_scanner {
    struct import *import;
    const char *at;
    struct place place;
    unsigned last; /**< The line of the last token, or 0. */
    bool quiet;    /**< Whether nothing is noted, because the text is skipped. */
    bool pasted;   /**< Whether a no-break space was noted, once for all of the text. */
    /**
     * Whether words may be parts of a secret, which a mistake in its punctuation has cut up. The
     * scanner sets it at the keyword of a secret; a reader may set it, too. It ends with the first
     * line that ends a statement outside of quotes.
     */
    bool hiding;
    bool has_value; /**< Whether a word has followed the keyword of the secret. */
    bool ended;     /**< Whether the last token has ended a statement with such a word. */
    bool in_quotes; /**< Whether an odd number of quotation marks was not closed. */
};

/**
 * The next token. A quotation mark that is not closed, words that are too long, and no-break spaces
 * are noted.
 */
struct drbd_token drbd_next(struct drbd_scanner *scanner);

#endif
