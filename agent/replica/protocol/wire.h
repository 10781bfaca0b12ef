/*
 * The text format of the members' messages, and of the version log in the journal. Numbers are
 * hexadecimal. Strings are LENGTH:BYTES, or "-" for NULL. A space follows each field.
 *
 * The functions are pure. Any thread.
 */
#ifndef NORIA_REPLICA_WIRE_H
#define NORIA_REPLICA_WIRE_H

#include <stdint.h>

#include "base/text.h"

/** Append a number. */
void wire_add_number(struct text *out, uint64_t number);

/** Append a string, which may be NULL. */
void wire_add_string(struct text *out, const char *string);

/**
 * A parser for serialised numbers and strings. It works on its own copy of the input. The first
 * malformed field sets `bad`, which stays set.
 */
struct wire_reader {
    char *copy; /**< Owned. The strings that have been read point into it. */
    char *at, *end;
    bool bad;
};

/**
 * Start parsing `data`. If out of memory, the reader's field `bad` is set. Free the reader with
 * wire_close().
 */
struct wire_reader wire_open(const void *data, size_t size);

/** Free the reader's copy, and with it all strings that were read. */
void wire_close(struct wire_reader *reader);

/** Read the next number. Return 0 after a parse error (reader->bad). */
uint64_t wire_number(struct wire_reader *reader);

/**
 * Read a count of the fields that follow. A count larger than the number of remaining bytes sets
 * reader->bad.
 */
size_t wire_count(struct wire_reader *reader);

/**
 * Read the next string, which is borrowed from the reader. Return NULL if NULL was serialised, or
 * after a parse error (reader->bad).
 */
const char *wire_string(struct wire_reader *reader);

/**
 * Like wire_string(), but treat a serialised NULL as a parse error. Return "" after a parse error
 * (reader->bad).
 */
const char *wire_word(struct wire_reader *reader);

/**
 * Return a copy of a string that may be large, such as an entry's XML, to be freed, or NULL for
 * NULL. Set *failed if out of memory.
 */
char *wire_copy(const char *string, bool *failed);

#endif
