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
 * Cut the repetitive list instances out of an XML text, and turn them into entries.
 * @param xml A NUL-terminated text. The top-level containers are its outermost elements, or the
 *     children of its first <config> element.
 * @return The result, to be freed with bulk_free(). NULL if there is nothing to cut, or if out of
 *     memory.
 */
struct bulk *bulk_cut(const struct schema *schema, const char *xml, size_t length);

/** Return the text that remains after bulk_cut(). The struct bulk owns the string. */
const char *bulk_rest(const struct bulk *bulk);

/**
 * Attach the cut-out entries to the tree that libyang has parsed from bulk_rest(). The tree is
 * usable only while the struct bulk exists.
 * @param config The first top-level node of the tree.
 * @return false if the tree lacks a container or has it twice. The caller must then parse the whole
 *     text.
 */
bool bulk_attach(struct bulk *bulk, struct lyd_node *config);

/**
 * Get the entries that bulk_attach() has attached to a top-level node of an edit. @return Their
 * number.
 */
size_t bulk_entries(const struct lyd_node *top, struct entry *const **entries);

/** Free the result of bulk_cut(). The argument may be NULL. */
void bulk_free(struct bulk *bulk);

#endif
