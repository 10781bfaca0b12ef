/*
 * Split a command line, which is a program and its arguments in one string. Pure functions. Any
 * thread.
 */
#ifndef NORIA_COMMAND_LINE_H
#define NORIA_COMMAND_LINE_H

#include <stddef.h>

/**
 * Split a command line into words at blanks. Blanks inside quotes (' or ") do not split.
 * @param[out] count Receives the number of words. May be NULL.
 * @return A NULL-terminated array, which a single free() releases.
 */
char **command_line_split(const char *text, size_t *count);

#endif
