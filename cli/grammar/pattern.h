/*
 * The patterns of the YANG modules in words, for error messages. A pure function; any thread.
 */
#ifndef NORIA_CLI_PATTERN_H
#define NORIA_CLI_PATTERN_H

#include <stdbool.h>
#include <stdio.h>

/**
 * Write what a text has to be: "a full path, such as /usr/local/bin/check".
 * @param pattern A regular expression of XML Schema.
 * @return false: there are no words for this pattern, and nothing was written.
 */
bool pattern_describe(FILE *out, const char *pattern);

#endif
