/*
 * Templates: text with the values of leaves in it. Pure functions, for any thread.
 *
 * {NAME} is a leaf. [...] is left out if a leaf in it is missing. Of the alternatives A|B|C, the
 * first one that has all its leaves is written.
 */
#ifndef NORIA_VIEW_TEMPLATE_H
#define NORIA_VIEW_TEMPLATE_H

#include <stdbool.h>
#include <stdio.h>

/** Write the leaf that braces name. @param out NULL: only look. @return Whether it is there. */
typedef bool template_leaf(FILE *out, const char *name, const void *arg);

/**
 * Write a template.
 * @param out NULL: only look.
 * @return Whether an alternative has all its leaves. If none has, nothing is written.
 */
bool template_write(FILE *out, const char *template, template_leaf *leaf, const void *arg);

#endif
