/*
 * Read the text of a file for 'noria load'.
 */
#ifndef NORIA_CLIENT_FILE_TEXT_H
#define NORIA_CLIENT_FILE_TEXT_H

/**
 * Read a file, and return it as UTF-8 without a byte order mark. UTF-16, as PowerShell writes it,
 * is converted, and so is XML in the encoding that it declares.
 * @param name The file's name, or "-" for standard input.
 * @return A string that the caller frees, or NULL after printing the reason.
 */
char *file_text_read(const char *name);

#endif
