/*
 * Write texts from YANG modules as roff, the format of manual pages. The caller checks for write
 * errors with ferror().
 */
#ifndef NORIA_CLI_REFERENCE_ROFF_H
#define NORIA_CLI_REFERENCE_ROFF_H

#include <stdio.h>

/**
 * Write a text, escaped for roff, without a final newline. An empty line in the text starts a new
 * paragraph. NULL counts as an empty text.
 */
void roff_text(FILE *out, const char *text);

/**
 * Write a text, escaped for roff, followed by a newline.
 * @param before, after Roff markup that is written unchanged around the text.
 */
void roff_line(FILE *out, const char *before, const char *text, const char *after);

#endif
