/*
 * Reads the rows of a large MIB table in pages. A page covers a few configuration entries, such as
 * virtual servers.
 *
 * Reading the state of a hundred thousand virtual servers takes seconds, and no manager waits that
 * long for its first reply. Paging works if the table's index starts with the unique number that
 * the agent assigns to each entry. The entries are then sorted by that number, and a request reads
 * only the pages that it needs. Call the functions on the SNMP thread.
 */
#ifndef NORIA_SNMP_PAGES_H
#define NORIA_SNMP_PAGES_H

#include "agent/core/agent.h"
#include "agent/snmp/rows.h"

/**
 * A configuration entry, such as a virtual server, with its unique number, which is the sort key.
 */
struct snmp_place {
    uint32_t number;
    const struct entry *entry; /**< Borrowed. */
};

/**
 * A MIB table that is read page by page. Zero-initialise it before use. Other code may read the
 * documented fields, but must not change any field.
 */
struct snmp_pages {
    /**
     * The configuration list (a "unit") whose entries' numbers form the first part of the table's
     * index. NULL if the index does not start with such a number; the table cannot be paged then.
     */
    const struct unit *unit;
    /** An empty set of rows from snmp_rows_init(), which serves as the template for each page. */
    const struct snmp_rows *model;
    struct agent *agent;
    struct snapshot *running; /**< A reference to the snapshot that holds the entries, or NULL. */
    /** All entries of the configuration list `unit`, sorted by number. Owned. */
    struct snmp_place *places;
    size_t count;
    /** One page for every PAGE_ENTRIES entries, NULL until it is read. Owned. */
    struct snmp_page **slots;
    size_t slot_count;
    size_t last;      /**< The slot that was used last. */
    uint64_t cost;    /**< Nanoseconds spent on reading so far. */
    uint64_t expires; /**< When the pages become stale, on the clock of uv_hrtime(). */
    bool failed;      /**< A page could not be read. This is logged only once. */
};

/**
 * Initialise the pages of a table.
 * @param model Rows that snmp_rows_init() has prepared. Borrowed.
 */
void snmp_pages_init(struct snmp_pages *pages, struct agent *agent, const struct snmp_rows *model);

/**
 * Discard all pages, and start again from the current running configuration.
 * @return true if the table is read in pages. false if it has too few entries for paging; there are
 *     then no pages.
 */
bool snmp_pages_begin(struct snmp_pages *pages);

/** Free what the pages own. snmp_pages_begin() may be called again afterwards. */
void snmp_pages_end(struct snmp_pages *pages);

/**
 * Return the rows of the page that would contain the given instance.
 * @param suffix The part of the instance's OID after the table's OID.
 * @return The rows, which the pages own, or NULL if there is no page.
 */
const struct snmp_rows *snmp_pages_rows(struct snmp_pages *pages, const oid *suffix, size_t length);

/**
 * Find the next instance as snmp_rows_next() does, but across all pages.
 * @return The rows that contain *at, or NULL if there is no next instance.
 */
const struct snmp_rows *snmp_pages_next(struct snmp_pages *pages, const oid *suffix, size_t length,
                                        bool inclusive, struct snmp_instance *at);

/**
 * Call snmp_rows_fill(). If the table has a `look` callback, pass it the running configuration
 * beforehand, and NULL afterwards.
 */
void snmp_pages_fill(struct agent *agent, struct snmp_rows *rows, const struct operational *state);

#endif
