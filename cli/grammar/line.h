/*
 * Words of a line, quoted as in a shell: 'as it is', "with \" and \\", $'with \n and \u20ac'.
 * A line that is printed here can be pasted into bash, too. Pure functions; any thread.
 */
#ifndef NORIA_CLI_LINE_H
#define NORIA_CLI_LINE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>

#include "base/outcome.h"

/** The words of a line; zero-initialise it ({0}) and end it with line_clear(). */
struct line {
    char **list;   /**< Owned, as each word is. */
    size_t count;  /**< How many there are. */
    size_t room;   /**< For how many there is room. */
    unsigned line; /**< Number of the line in which they begin, from 1. */
    bool touched;  /**< The text ended right behind the last word: more of it may come. */
};

/**
 * Read the next line that has words; a "#" in front of a word begins a comment. Quoted words may go
 * on over line ends.
 * @param[in,out] text Where to read; moves behind what was read.
 * @param[in,out] line Number of the line there, from 1.
 * @param[out] words What was there before is freed. No words: the text has ended.
 * @return REFUSED: a quote is not closed; the words hold what there is up to the end.
 */
enum outcome line_read(const char **text, unsigned *line, struct line *words, struct error *err);

/** Add a copy of a word. @return FAILED for want of memory. */
enum outcome line_add(struct line *words, const char *word, struct error *err);

/** Free the words and leave none. */
void line_clear(struct line *words);

/** Write a word so that line_read() and a shell read it as it is. No control code is written. */
void word_write(FILE *out, const char *word);

#endif
