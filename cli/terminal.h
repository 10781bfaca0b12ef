/*
 * The terminal, or what standard output is instead: its width, colours, tables, and texts that do
 * nothing there but be read.
 *
 * One thread. Whatever comes from an agent goes through terminal_text(), table_cell() or
 * terminal_print(), so that no control code of it reaches the terminal.
 */
#ifndef NORIA_CLIENT_TERMINAL_H
#define NORIA_CLIENT_TERMINAL_H

#include <stdbool.h>
#include <stddef.h>

#include "view/table.h"

/** What a colour says. */
enum colour { PLAIN, GOOD, WARNING, BAD, FAINT, STRONG, NOTED };

/** What standard output is. Set by terminal_begin(). */
extern struct terminal {
    bool live;     /**< A terminal, where lines can be replaced: not a pipe, not TERM=dumb. */
    bool coloured; /**< live, without NO_COLOR. */
    int width;     /**< Columns; 0: no limit, as in a pipe. */
    int height;    /**< Lines; 0: no limit. */
    bool json;     /**< --json: data are to be written as RFC 7951 has them, and nothing else. */
    bool secrets;  /**< --show-secrets: passwords and keys are written, too. */
    bool mute;     /**< terminal_print() and table_show() write nothing. */
} terminal;

/** Look at standard output and the environment. Call it first, and again when the size changes. */
void terminal_begin(void);

/** Whether standard output is a pipe that nobody reads any more. */
bool terminal_is_left(void);

/**
 * Write what is still to be written to standard output. @return false if not all of it could be:
 * that is told. Who reads no more of a pipe has seen enough.
 */
bool terminal_end(void);

/**
 * A text as it can be shown on one line: control codes, codes that turn the direction of writing,
 * and what is no UTF-8 are replaced by "?", ends of lines by a space.
 * @return To be freed; NULL: no memory.
 */
char *terminal_text(const char *text);

/** How many columns a text has that terminal_text() has made. */
int terminal_columns(const char *text);

/** printf() to standard output, in a colour; the result is made safe as by terminal_text(), apart
 * from ends of lines. */
void terminal_print(enum colour colour, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/** A message on standard error, after "noria: "; made safe likewise. */
void terminal_error(const char *format, ...) __attribute__((format(printf, 1, 2)));

/** A column of a table. */
struct column {
    const char *heading;
    bool right; /**< Numbers stand at the right. */
    enum shrink shrinks;
};

/** A table that is shown when all of its rows are known. */
struct table;

/** @param columns Ended by one without a heading; they outlive the table. @return NULL: no memory.
 */
struct table *table_new(const struct column *columns);

/** Fill the next cell, row by row. A table that is NULL takes it and does nothing. */
void table_cell(struct table *table, enum colour colour, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/** Rows that are whole. */
size_t table_rows(const struct table *table);

/**
 * Write the table to standard output and free it. Columns in which nothing stands are left out.
 * @param indent Spaces before each line.
 */
void table_show(struct table *table, int indent);

/**
 * Write the table to standard output as a JSON array and free it: an object for each row, with the
 * headings as names ("what-to-do"), "result" for a column without one. Empty cells are left out.
 */
void table_json(struct table *table);

#endif
