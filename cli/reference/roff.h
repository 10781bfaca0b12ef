/*
 * Writes texts of YANG modules as roff, the format of manual pages. Errors stay in the stream.
 */
#ifndef NORIA_CLI_REFERENCE_ROFF_H
#define NORIA_CLI_REFERENCE_ROFF_H

#include <stdio.h>

/** Write a text without a line end. An empty line in the text begins a paragraph. NULL is empty. */
void roff_text(FILE *out, const char *text);

/** Write a text and a line end. @param before, after Roff, written unchanged around the text. */
void roff_line(FILE *out, const char *before, const char *text, const char *after);

#endif
