/*
 * The words of a line of keepalived.conf(5), cut as keepalived cuts them. Functions of values.
 */
#ifndef NORIA_IMPORT_KEEPALIVED_WORDS_H
#define NORIA_IMPORT_KEEPALIVED_WORDS_H

#include <stdbool.h>
#include <stddef.h>

/** Words, ended by NULL. */
struct words {
    char **list; /**< Owned. */
    size_t count;
};

/** Free what they own. */
void words_clear(struct words *words);

/** Add a word. Takes it. */
void words_add(struct words *words, char *word);

/**
 * Cut a comment and the blanks at the end off a line. A comment begins outside of double quotes,
 * and a backslash in front of it does not keep it.
 * @return Whether the line ends with a backslash, which is cut off, too.
 */
bool words_decomment(char *line);

/** Where the first brace outside of double quotes stands, or the text's end. */
const char *words_brace(const char *text);

/**
 * The words of a line: blanks are between them, and in double quotes they are not. Nothing else
 * has a meaning.
 * @return false: a quote is not closed; what follows it is left out.
 */
bool words_plain(const char *line, size_t length, struct words *words);

/**
 * The words of a line that names a command: quotes of both kinds and backslashes have a meaning, as
 * a shell has it.
 * @return false: a quote is not closed, or nothing follows a backslash; there are no words.
 */
bool words_quoted(const char *line, struct words *words);

#endif
