/*
 * The text in which members exchange their messages, and in which the journal keeps the log of
 * versions: numbers in hexadecimal, strings as LENGTH:BYTES or "-" for none, a space after each.
 *
 * Pure functions; any thread.
 */
#ifndef NORIA_REPLICA_WIRE_H
#define NORIA_REPLICA_WIRE_H

#include <stdint.h>

#include "base/text.h"

/** Append a number. */
void wire_add_number(struct text *out, uint64_t number);

/** Append a string, which may be NULL. */
void wire_add_string(struct text *out, const char *string);

/** Reads a private copy of a text. The first field that does not fit makes it bad for good. */
struct wire_reader {
    char *copy; /**< Owned; the strings that were read are in it. */
    char *at, *end;
    bool bad;
};

/** Begin to read; the reader is bad for want of memory. End it with wire_close(). */
struct wire_reader wire_open(const void *data, size_t size);

/** Free the copy, and with it all strings that were read. */
void wire_close(struct wire_reader *reader);

/** The next number; 0 if the reader is bad. */
uint64_t wire_number(struct wire_reader *reader);

/** The next number as a count of fields that follow: never more than there are bytes left. */
size_t wire_count(struct wire_reader *reader);

/** The next string; NULL if there is none, or the reader is bad. Borrowed from the reader. */
const char *wire_string(struct wire_reader *reader);

/** wire_string() of a string that has to be there; "" if the reader is bad. */
const char *wire_word(struct wire_reader *reader);

/** Whether two strings are equal; either may be NULL. */
bool wire_same(const char *one, const char *other);

/** A copy of a string that may be NULL. Sets *failed for want of memory. @return To be freed. */
char *wire_copy(const char *string, bool *failed);

#endif
