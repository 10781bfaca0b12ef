/*
 * Fast parsing of a large XML configuration. The "bulk" of such a configuration consists of the
 * list instances that can be validated on their own.
 *
 * libyang reads each value of a request twice, and an edit copies each node. To avoid that cost,
 * bulk_cut() has libyang parse these instances one by one, each directly into a configuration entry
 * (struct entry). An instance with a mistake, or with anything unusual, stays in the remaining
 * text, which is parsed as usual. bulk_attach() then attaches the entries to their containers in
 * the tree of the remaining text. edit_snapshot() treats the entries as children without XML
 * attributes.
 *
 * Only one thread may use a struct bulk.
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
