/*
 * The text of a file that is to be loaded, and which other program it is for.
 */
#ifndef NORIA_CLIENT_FILE_TEXT_H
#define NORIA_CLIENT_FILE_TEXT_H

#include "base/outcome.h"

/**
 * Read a file as UTF-8 without a byte order mark. UTF-16, as PowerShell writes it, is converted.
 * @param name "-" is standard input.
 * @return To be freed; NULL: errno says why, EILSEQ if it is no text.
 */
char *file_text_read(const char *name);

/**
 * Replace the error about a text that could not be loaded, if it is another program's file.
 * @param name Of the file, for the message.
 */
void file_text_explain(const char *name, const char *text, struct error *err);

#endif
