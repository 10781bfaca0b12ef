/*
 * Reading trees of data, typed or not (cli/session.h): by names alone, without modules.
 */
#ifndef NORIA_VIEW_DATA_H
#define NORIA_VIEW_DATA_H

#include <libyang/libyang.h>
#include <stdbool.h>
#include <stdint.h>

/** The first node of a path of names below a node, "status/quorum-state"; NULL: none. */
struct lyd_node *data_find(const struct lyd_node *node, const char *path);

/** The first of some siblings that has a name; NULL: none. */
struct lyd_node *data_sibling(const struct lyd_node *first, const char *name);

/** The value of a leaf, by a path as of data_find(). "" if it is not there; belongs to the tree. */
const char *data_text(const struct lyd_node *node, const char *path);

/** The value of a leaf without the prefix that identities have: "quorum-lost". */
const char *data_identity(const struct lyd_node *node, const char *path);

/** The value of a leaf that is a number without a sign; 0 if it is not there. */
uint64_t data_number(const struct lyd_node *node, const char *path);

/** Whether a leaf has this value. */
bool data_is(const struct lyd_node *node, const char *path, const char *value);

/** How many children of a node have a name. */
size_t data_count(const struct lyd_node *node, const char *name);

/** The next of a node's siblings that has its name: for loops over the entries of a list. */
struct lyd_node *data_next(const struct lyd_node *node);

/** For loops over the entries of the list or leaf-list `name` below a node, which may be NULL. */
#define DATA_FOR(NODE, NAME, ENTRY)                                                                \
    for (struct lyd_node *ENTRY = data_find(NODE, NAME); ENTRY; ENTRY = data_next(ENTRY))

#endif
