/*
 * A configuration as an XML document: <config> around its top-level containers (RFC 6241, 8.8).
 *
 * Pure functions; any thread.
 */
#ifndef NORIA_DATASTORE_DOCUMENT_H
#define NORIA_DATASTORE_DOCUMENT_H

#include "agent/datastore/snapshot.h"

/**
 * Parse a <config> document from a file's contents, in any encoding that xml_file_read() accepts.
 * @param octets The contents, followed by a NUL byte that 'size' does not count.
 * @param[out] owner The tree that holds the data; free it with lyd_free_all().
 * @param[out] config The first top-level node, as edit_snapshot() needs it; NULL for an empty
 *     document.
 */
enum outcome document_read(const struct schema *schema, const char *octets, size_t size,
                           struct lyd_node **owner, struct lyd_node **config, struct error *err);

/** A parsed configuration file. */
struct document {
    /** The first top-level node, for edit_snapshot(); NULL if the file is empty. */
    struct lyd_node *config;
    struct lyd_node *owner; /**< The tree that holds 'config'. Owned. */
    /**
     * The list instances that were parsed separately for speed and attached to `config` (bulk.h),
     * or NULL. Owned.
     */
    struct bulk *bulk;
};

/**
 * Like document_read(), but also accept top-level containers without <config> around them, as in a
 * configuration file.
 * @param[out] document Free it with document_clear().
 */
enum outcome document_read_bare(const struct schema *schema, const char *octets, size_t size,
                                struct document *document, struct error *err);

/** Free what a document owns, and empty it. */
void document_clear(struct document *document);

/** Serialise a snapshot as a <config> document. @param[out] xml The caller frees it. */
enum outcome document_write(const struct schema *schema, const struct snapshot *snapshot,
                            char **xml, size_t *size, struct error *err);

#endif
