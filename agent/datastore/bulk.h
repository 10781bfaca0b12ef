/*
 * The bulk of a large configuration in XML: the list instances that are valid on their own.
 *
 * libyang reads each value of a request twice, and an edit copies each node. So bulk_cut() has it
 * parse these instances one by one, right into their entries. An instance that has a mistake, or
 * anything unusual, stays in the rest of the text. bulk_attach() then hands the entries to their
 * containers in the tree of that rest, where edit_snapshot() takes them as if they were children
 * without attributes.
 *
 * One thread.
 */
#ifndef NORIA_DATASTORE_BULK_H
#define NORIA_DATASTORE_BULK_H

#include "agent/datastore/entry.h"

struct bulk;

/**
 * Cut the bulk out of a text.
 * @param xml Ended by a zero byte. The top-level containers are its outermost elements, or the
 *        children of its first element <config>.
 * @return To be freed with bulk_free(). NULL if there is nothing to cut, or for want of memory.
 */
struct bulk *bulk_cut(const struct schema *schema, const char *xml, size_t length);

/** The text without the bulk. Belongs to the bulk. */
const char *bulk_rest(const struct bulk *bulk);

/**
 * Attach the entries to what libyang has made of the rest. The tree is of no use without the bulk.
 * @param config The first top-level node.
 * @return false if the tree lacks a container or has it twice: the whole text has to be parsed.
 */
bool bulk_attach(struct bulk *bulk, struct lyd_node *config);

/** The entries that are attached to a top-level node of an edit. @return How many. */
size_t bulk_entries(const struct lyd_node *top, struct entry *const **entries);

/** NULL is legal. */
void bulk_free(struct bulk *bulk);

#endif
