/*
 * A piece of a longer text.
 */
#ifndef NORIA_DATASTORE_SPAN_H
#define NORIA_DATASTORE_SPAN_H

#include <stddef.h>

/** A piece of text that no zero ends. Borrowed. */
struct span {
    const char *text;
    size_t length;
};

#endif
