/*
 * Collect what is written to a stream in a string. The process ends if there is no memory
 * (base/alloc.h). Any thread.
 */
#ifndef NORIA_CLI_CAPTURE_H
#define NORIA_CLI_CAPTURE_H

#include <stdio.h>

#include "base/alloc.h"

/** A stream into a string. It must not move between capture_begin() and capture_end(). */
struct capture {
    FILE *out;
    char *text;  /**< Up to date after fflush(). */
    size_t size; /**< The length of `text`. */
};

/** Open the stream, and return it. */
FILE *capture_begin(struct capture *capture);

/** Close the stream, and return what was written to it. The caller frees the result. */
char *capture_end(struct capture *capture);

#endif
