/*
 * The cache: the rows of all tables, read from the operational state when a manager asks.
 *
 * Tables whose rows come from the same top-level container are read together. What was read is
 * served for a second, or for twenty times as long as the reading took, so that walking a large
 * table is cheap and sees rows of one moment. Tables of thousands of entries are read by pages
 * (pages.h), so that the first answer comes soon. On the SNMP thread.
 */
#ifndef NORIA_SNMP_CACHE_H
#define NORIA_SNMP_CACHE_H

#include "agent/core/agent.h"
#include "agent/snmp/rows.h"

struct snmp_cache;

/**
 * Make a cache for some tables; nothing is read yet.
 * @param tables Ended by NULL; not copied.
 * @param[out] cache To be freed with snmp_cache_free(). On failure there is none.
 */
enum outcome snmp_cache_new(struct agent *agent, const struct snmp_table *const *tables,
                            struct snmp_cache **cache, struct error *err);

/** Free a cache; NULL is legal. */
void snmp_cache_free(struct snmp_cache *cache);

/** Read the clock by which the next calls judge the age of rows: once for all variables. */
void snmp_cache_begin_request(struct snmp_cache *cache);

/**
 * The rows of a table among which an instance is, if there is one; read anew if they are too old.
 * If that fails, it is logged and the rows are those of before.
 * @param suffix The OID behind that of the table or group.
 * @return Belongs to the cache, unchanged until the next call.
 */
const struct snmp_rows *snmp_cache_rows(struct snmp_cache *cache, const struct snmp_table *table,
                                        const oid *suffix, size_t length);

/**
 * snmp_rows_next() over all rows of a table, as snmp_cache_rows() reads them.
 * @return The rows in which *at is; NULL: there is no next instance.
 */
const struct snmp_rows *snmp_cache_next(struct snmp_cache *cache, const struct snmp_table *table,
                                        const oid *suffix, size_t length, bool inclusive,
                                        struct snmp_instance *at);

/** The rows of a table as they were last read; of none, if they never were, or by pages. */
const struct snmp_rows *snmp_cache_last(const struct snmp_cache *cache,
                                        const struct snmp_table *table);

/** Have all rows read anew when they are next asked for. */
void snmp_cache_expire(struct snmp_cache *cache);

#endif
