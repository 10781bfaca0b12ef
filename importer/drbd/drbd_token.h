/*
 * Split a drbd.conf(5) into tokens, as the scanner of drbdadm 9.22 does.
 */
#ifndef NORIA_IMPORT_DRBD_TOKEN_H
#define NORIA_IMPORT_DRBD_TOKEN_H

#include "importer/import.h"

enum drbd_token_kind { DRBD_END, DRBD_WORD, DRBD_OPEN, DRBD_CLOSE, DRBD_SEMICOLON };

/** One token of a drbd.conf. */
struct drbd_token {
    enum drbd_token_kind kind;
    struct place place;
    char *text;  /**< A word's text without its quotes. The receiver of the token frees it. */
    bool first;  /**< Whether the token is the first in its line. */
    bool odd;    /**< Whether the word is longer than drbdadm accepts. */
    bool hidden; /**< Whether the word may be part of a secret, and so must not be printed. */
};

/**
 * The scanner's state. Initialise it with the import, the text, and the place of the text's first
 * line.
 */
struct drbd_scanner {
    struct import *import;
    const char *at;
    struct place place;
    unsigned last; /**< The line of the previous token, or 0 at the start. */
    bool quiet;    /**< Report no errors, because the text is in a "skip" block. */
    /** A no-break space has already been reported. Only the first one in each text is reported. */
    bool pasted;
    /**
     * Whether the current words may be pieces of a secret that wrong punctuation has split up, and
     * so must not be printed. The scanner sets this flag when it sees a keyword such as
     * "shared-secret", and the parser may set it too. The flag is cleared after the first line that
     * ends a statement outside quotes.
     */
    bool hiding;
    bool has_value; /**< Whether a value has followed a keyword such as "shared-secret". */
    /** Whether the previous token ended a statement that contained a secret's value. */
    bool ended;
    /** Whether an unclosed quotation mark is still open. Each unclosed mark toggles this flag. */
    bool in_quotes;
};

/**
 * Return the next token. Unclosed quotation marks, words that are too long, and no-break spaces are
 * reported.
 */
struct drbd_token drbd_next(struct drbd_scanner *scanner);

#endif
