/*
 * The cache of the rows of all MIB tables. Rows are read from the operational state when a manager
 * requests them.
 *
 * Tables whose rows come from the same top-level container are read together. The rows stay valid
 * for one second, or for twenty times as long as reading them took. A walk of a large table is
 * therefore cheap. A commit or an order ends that time early, so that SNMP shows what another
 * protocol has acknowledged; the rows then last only as long as reading them took. Tables with
 * thousands of entries are read in pages (pages.h), so that the first reply comes quickly. Call the
 * functions on the SNMP thread.
 */
#ifndef NORIA_SNMP_CACHE_H
#define NORIA_SNMP_CACHE_H

#include "agent/core/agent.h"
#include "agent/snmp/rows.h"

struct snmp_cache;

/**
 * Create an empty cache for the given tables.
 * @param tables A NULL-terminated array, which is not copied.
 * @param[out] cache Free it with snmp_cache_free(). On failure, no cache is created.
 */
enum outcome snmp_cache_new(struct agent *agent, const struct snmp_table *const *tables,
                            struct snmp_cache **cache, struct error *err);

/** Free a cache. The cache may be NULL. */
void snmp_cache_free(struct snmp_cache *cache);

/**
 * Call this at the start of each SNMP request. It reads the clock once, and the cache uses that
 * time for all variables of the request to decide whether rows are too old. It also notices the
 * commits and orders since the last request.
 */
void snmp_cache_begin_request(struct snmp_cache *cache);

/**
 * Return the cached rows of a table, or the page of them that would contain the given instance.
 * Rows that are too old are read again. If that fails, the failure is logged and the old rows are
 * returned.
 * @param suffix The part of the instance's OID after the OID of the table or group.
 * @return The rows, which the cache owns. They stay unchanged until the next call.
 */
const struct snmp_rows *snmp_cache_rows(struct snmp_cache *cache, const struct snmp_table *table,
                                        const oid *suffix, size_t length);

/**
 * Find the next instance as snmp_rows_next() does, but in all rows of a table. The rows are read as
 * by snmp_cache_rows().
 * @return The rows that contain *at, or NULL if there is no next instance.
 */
const struct snmp_rows *snmp_cache_next(struct snmp_cache *cache, const struct snmp_table *table,
                                        const oid *suffix, size_t length, bool inclusive,
                                        struct snmp_instance *at);

/**
 * Return a table's rows as they were last read, without reading them again. The result has no rows
 * if the table was never read, or is read in pages.
 */
const struct snmp_rows *snmp_cache_last(const struct snmp_cache *cache,
                                        const struct snmp_table *table);

/** Mark all rows as stale, so that the next request reads them again. */
void snmp_cache_expire(struct snmp_cache *cache);

#endif
