/*
 * Configuration as the lines that the command noria shows.
 */
#ifndef NORIA_TESTS_LINES_OF_H
#define NORIA_TESTS_LINES_OF_H

#include <stdio.h>

#include "cli/grammar/lines.h"

/** The lines of a tree; to be freed. */
static inline char *lines_of(const struct lyd_node *tree)
{
    char *text = NULL;
    size_t size;
    FILE *out = open_memstream(&text, &size);
    lines_write(out, tree);
    fclose(out);
    return text;
}

#endif
