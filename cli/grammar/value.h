/*
 * Values of leaves as words: identities go without their module where one alone has the name, times
 * and sizes have a unit. A word that is no value as it stands may be another spelling of one.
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

/** Whether a type is one of the IETF's whose name has a part: "-address", "-prefix", "date". */
bool value_type_is(const struct lysc_type *type, const char *part);

/** Whether a type is a whole or a decimal number. */
bool value_type_is_number(const struct lysc_type *type);

/** The units of a leaf or leaf-list, or NULL. */
const char *value_units(const struct lysc_node *node);

/** How many decimal places a leaf has. */
unsigned value_digits(const struct lysc_node *node);

/** Whether a leaf is given by its name alone, without a value. */
bool value_is_absent(const struct lysc_node *node);

/**
 * Call a function for each identity that a value of a type can be; for a union, of all its types.
 * @param each Returns false to have no more.
 */
void value_each_identity(const struct lysc_type *type,
                         bool (*each)(const struct lysc_ident *identity, void *arg), void *arg);

/** A word as libyang reads it. @return To be freed; NULL: it is no value as it stands. */
char *value_as_typed(const struct lysc_node *node, const char *word);

/** The same of a word in any spelling: "5s", "0x10", "http", "DR", "yes" (value_spelling.c). */
char *value_read(const struct lysc_node *node, const char *word);

/** Whether value_read() takes a word. */
bool value_fits(const struct lysc_node *node, const char *word);

/**
 * A warning about a bare number that is hardly meant in the leaf's unit, or about a network with
 * the address of a host (value_doubt.c).
 * @return A sentence, to be freed; NULL: there is no doubt.
 */
char *value_doubt(const struct lysc_node *node, const char *word);

/** Write a leaf's value as a word that value_read() reads. */
void value_write(FILE *out, const struct lyd_node *leaf);

/**
 * What a value may be, in a few words: "0 to 65535", "an address of IPv4 or IPv6", "text".
 * @return To be freed; NULL for want of memory.
 */
char *value_describe(const struct lysc_node *node);

/**
 * value_read() that says what is wrong.
 * @return REFUSED: it names the word, unless that is a secret, and says what it could be.
 */
enum outcome value_check(const struct lysc_node *node, const char *word, char **value,
                         struct error *err);

#endif
