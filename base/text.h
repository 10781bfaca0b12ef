/*
 * A growable text buffer.
 *
 * Initialise it with {0}, and free it with text_free(). Once an allocation has failed, `failed`
 * stays set, so one check after a long series of additions is enough.
 */
#ifndef NORIA_TEXT_H
#define NORIA_TEXT_H

#include <stdbool.h>
#include <stddef.h>

/** A growable text buffer. */
struct text {
    char *data; /**< NUL-terminated unless `length` is 0. Owned. */
    size_t length;
    size_t capacity;
    bool failed; /**< An allocation has failed, so the content is incomplete. */
};

/** Append bytes. */
void text_add(struct text *text, const char *bytes, size_t length);

/** Append a string. */
void text_add_string(struct text *text, const char *string);

/**
 * Append another buffer, and leave that one empty. The longer text keeps its memory, so a large
 * reply never exists twice.
 */
void text_join(struct text *text, struct text *rest);

/** Remove bytes from the beginning. */
void text_drop(struct text *text, size_t length);

/**
 * Take the string out of the buffer. An empty buffer gives "". The caller frees the result, which
 * is NULL if out of memory.
 */
char *text_take(struct text *text);

/** Free the buffer's memory, and leave the buffer empty. */
void text_free(struct text *text);

#endif
