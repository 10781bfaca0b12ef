/*
 * Values of leaves as words: identities go without their module where one alone has the name.
 * Pure functions over a libyang context; any thread.
 */
#ifndef NORIA_CLI_VALUE_H
#define NORIA_CLI_VALUE_H

#include <libyang/libyang.h>
#include <stdbool.h>
#include <stdio.h>

#include "base/outcome.h"

/** The type behind references. */
const struct lysc_type *value_type(const struct lysc_node *node);

/** Whether a leaf is given by its name alone, without a value. */
bool value_is_absent(const struct lysc_node *node);

/**
 * Call a function for each identity that a value of a type can be; for a union, of all its types.
 * @param each Returns false to have no more.
 */
void value_each_identity(const struct lysc_type *type,
                         bool (*each)(const struct lysc_ident *identity, void *arg), void *arg);

/**
 * What a word says, as libyang reads it.
 * @return To be freed; NULL for want of memory.
 */
char *value_of_word(const struct lysc_node *node, const char *word);

/** Write a leaf's value as a word that value_of_word() reads. */
void value_write(FILE *out, const struct lyd_node *leaf);

/**
 * What a value may be, in a few words: "0 to 65535", "an address of IPv4 or IPv6", "text".
 * @return To be freed; NULL for want of memory.
 */
char *value_describe(const struct lysc_node *node);

/**
 * Check a word as a value of a leaf.
 * @return REFUSED: it names the word, unless that is a secret, and says what it could be.
 */
enum outcome value_check(const struct lysc_node *node, const char *word, char **value,
                         struct error *err);

#endif
