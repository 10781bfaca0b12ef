/*
 * Places in the configuration, or among operations, and the names that can stand there: all from
 * the schema.
 *
 * At the top, the lists of a top-level container can be named without it ("virtual-server" for
 * "virtual-servers virtual-server") where no other node there has that name; so can the only list
 * of a container by the container's singular ("volume" for "volumes resource"). A name that several
 * modules have at one place needs its module in front: "module:name".
 *
 * Operations are the rpcs at the top, and actions, which stand in containers and entries. There,
 * containers of state need not be named ("cluster node" for "cluster status node"). What follows an
 * operation is its input.
 *
 * Pure functions over a libyang context; any thread.
 */
#ifndef NORIA_CLI_PLACE_H
#define NORIA_CLI_PLACE_H

#include <libyang/libyang.h>
#include <stdbool.h>
#include <stdio.h>

#include "base/outcome.h"

/** A container, list or operation whose children come next. */
struct place {
    const struct ly_ctx *ctx;   /**< The modules. Borrowed. */
    const struct lysc_node *in; /**< The container, list or operation; NULL: the top. */
    bool calls;                 /**< What can be named leads to operations, or is their input. */
};

/**
 * The nodes that can be named at a place, one after the other: those that hold configuration, or
 * lead to operations, and are no keys.
 * @param last The one before, NULL for the first.
 * @return NULL: there are no more.
 */
const struct lysc_node *place_next(const struct place *place, const struct lysc_node *last);

/** The node with a name, or NULL: there is none, or there are several. */
const struct lysc_node *place_find(const struct place *place, const char *name);

/** place_find() that says what is wrong with the name, and which could stand there. */
enum outcome place_look_up(const struct place *place, const char *name,
                           const struct lysc_node **node, struct error *err);

/** That a name has to follow, and which there are. @return REFUSED. */
enum outcome place_refuse_end(const struct place *place, struct error *err);

/**
 * Whether a list at the top is written without its container: one after which the container is
 * called, as "virtual-server" in "virtual-servers".
 */
bool place_is_short(const struct place *place, const struct lysc_node *node);

/** Whether a node is an operation. */
bool place_is_operation(const struct lysc_node *node);

/** Whether a name is offered at a place. Of two ways to the same node, one is. */
bool place_is_offered(const struct place *place, const struct lysc_node *node);

/** Write a node's name as place_find() takes it. */
void place_write_name(FILE *out, const struct place *place, const struct lysc_node *node);

/** How a place is called in messages: the name of its node. */
const char *place_called(const struct place *place);

/** The keys of a list: how many there are. */
size_t place_keys(const struct lysc_node *list);

/** A key of a list, by its number from 0, or NULL. */
const struct lysc_node *place_key(const struct lysc_node *list, size_t number);

/**
 * The container of a mandatory choice that an entry is named after, such as 'tcp' of 'check tcp'.
 * @param place A list. @param key The entry's only key. @return NULL: there is none.
 */
const struct lysc_node *place_named_case(const struct place *place, const char *key);

/** Whether a node's values are for nobody's eyes: a password, a key, a community string. */
bool place_is_secret(const struct lysc_node *node);

#endif
