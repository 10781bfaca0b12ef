/*
 * Write texts from YANG modules and MIBs as Markdown. The caller checks for write errors with
 * ferror(). Any thread.
 */
#ifndef NORIA_CLI_REFERENCE_MARKDOWN_H
#define NORIA_CLI_REFERENCE_MARKDOWN_H

#include <stdio.h>

/** Begin a page with its title, and with a comment that says how the page is generated. */
void markdown_title(FILE *out, const char *title);

/** Write a text on one line, escaped for a list item or a table. NULL counts as an empty text. */
void markdown_text(FILE *out, const char *text);

/** Write each paragraph of a text, after an empty line. NULL counts as an empty text. */
void markdown_paragraphs(FILE *out, const char *text);

#endif
