/*
 * A configuration as an XML document: <config> around its top-level containers (RFC 6241, 8.8).
 *
 * Pure functions; any thread.
 */
#ifndef NORIA_DATASTORE_DOCUMENT_H
#define NORIA_DATASTORE_DOCUMENT_H

#include "agent/datastore/snapshot.h"

/**
 * Read a document, of a file as xml_file_read() takes it.
 * @param octets Ended by a zero byte that is not counted.
 * @param[out] owner What holds the data; to be freed with lyd_free_all().
 * @param[out] config First top-level node, as edit_snapshot() wants it; NULL is an empty document.
 */
enum outcome document_read(const struct schema *schema, const char *octets, size_t size,
                           struct lyd_node **owner, struct lyd_node **config, struct error *err);

/** What was read of a configuration file. */
struct document {
    struct lyd_node *config; /**< First top-level node, for edit_snapshot(); NULL: it is empty. */
    struct lyd_node *owner;  /**< What holds it. Owned. */
    struct bulk *bulk;       /**< What is attached to it (bulk.h), or NULL. Owned. */
};

/**
 * The same, also of containers without <config> around them, as a configuration file has them.
 * @param[out] document To be ended with document_clear().
 */
enum outcome document_read_bare(const struct schema *schema, const char *octets, size_t size,
                                struct document *document, struct error *err);

/** Free what a document owns, and empty it. */
void document_clear(struct document *document);

/** Write a document. @param[out] xml To be freed. */
enum outcome document_write(const struct schema *schema, const struct snapshot *snapshot,
                            char **xml, size_t *size, struct error *err);

#endif
