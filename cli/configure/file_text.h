/*
 * Read a file for 'noria load', and recognise files that are meant for other programs.
 */
#ifndef NORIA_CLIENT_FILE_TEXT_H
#define NORIA_CLIENT_FILE_TEXT_H

#include "base/outcome.h"

/**
 * Read a file, and return it as UTF-8 without a byte order mark. UTF-16, as PowerShell writes it,
 * is converted.
 * @param name The file's name, or "-" for standard input.
 * @return A string that the caller frees, or NULL with errno set. EILSEQ means that the file is not
 *     text.
 */
char *file_text_read(const char *name);

/**
 * If a text that failed to load is another program's file, replace the error with a message that
 * says so and gives advice.
 * @param name The file's name, for the message.
 */
void file_text_explain(const char *name, const char *text, struct error *err);

#endif
