/*
 * The one way in: files become text in UTF-8 with lines that end with a line feed, whatever an
 * editor made of them.
 */
#ifndef NORIA_IMPORT_INPUT_H
#define NORIA_IMPORT_INPUT_H

#include <stdio.h>

#include "importer/import.h"

/**
 * Read a stream to its end.
 * @param name What places call it.
 * @return The text, to be freed; NULL: it cannot be read, see errno.
 */
char *input_take(struct import *import, FILE *stream, const char *name);

/** Read a file. @return As input_take(); what is wrong is noted at the place that names it. */
char *input_read(struct import *import, struct place place, const char *name);

/**
 * Make text of octets: of UTF-16, and of UTF-8 with or without a byte-order mark. What is neither
 * is taken as Windows-1252, which is noted once where it is no comment.
 * @return To be freed.
 */
char *input_decode(struct import *import, const char *name, const char *octets, size_t length);

#endif
