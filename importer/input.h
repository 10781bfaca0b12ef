/*
 * The only place where the importer reads its input files. Whatever encoding and line ends an
 * editor has used, the result is UTF-8 text with LF line ends.
 */
#ifndef NORIA_IMPORT_INPUT_H
#define NORIA_IMPORT_INPUT_H

#include <stdio.h>

#include "importer/import.h"

/**
 * Read a stream to its end, and decode it.
 * @param name The file name to use in reports.
 * @return The text, which the caller frees, or NULL with errno set.
 */
char *input_take(struct import *import, FILE *stream, const char *name);

/**
 * Read and decode a file, like input_take(). An error is reported at `place`, the source position
 * that refers to the file.
 */
char *input_read(struct import *import, struct place place, const char *name);

/**
 * Decode UTF-16, or UTF-8 with or without a byte-order mark. Bytes that are invalid in UTF-8 are
 * decoded as Windows-1252. One warning reports this, unless those bytes occur only in comments.
 * @return The text, which the caller frees.
 */
char *input_decode(struct import *import, const char *name, const char *octets, size_t length);

#endif
