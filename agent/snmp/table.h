/*
 * Serves the MIB tables through Net-SNMP's agent, with a handler that looks up instances and
 * returns their values.
 *
 * Call the functions on the SNMP thread.
 */
#ifndef NORIA_SNMP_TABLE_H
#define NORIA_SNMP_TABLE_H

#include "agent/snmp/cache.h"
#include "agent/snmp/set.h"
#include "agent/snmp/wire/octets.h"

/** The set of tables that are registered with Net-SNMP. */
struct snmp_tables;

/**
 * Register tables with Net-SNMP.
 * @param set The SET handler. Borrowed.
 * @param settings Points to the current settings, and is read at each request.
 * @param tables A NULL-terminated array. Borrowed.
 * @param[out] registered Free it with snmp_tables_free().
 */
enum outcome snmp_tables_register(struct snmp_cache *cache, struct snmp_set *set,
                                  struct snmp_settings *const *settings,
                                  const struct snmp_table *const *tables,
                                  struct snmp_tables **registered, struct error *err);

/**
 * Return whether all variables of a request lie in registered tables, so that snmp_tables_answer()
 * can answer them.
 */
bool snmp_tables_have(struct snmp_tables *registered, const netsnmp_variable_list *variables);

/**
 * Replace a variable of a request with its answer, as Net-SNMP's agent would.
 * @param next Whether to return the next instance instead of the named one. The variable's value
 *     then holds the OID at which the search ends (RFC 2741, 5.2), and the type ASN_PRIV_INCL_RANGE
 *     means that the named instance itself may match. The answer is endOfMibView if there is no
 *     next instance.
 */
void snmp_tables_answer(struct snmp_tables *registered, netsnmp_variable_list *variable, bool next);

/**
 * Answer a GETBULK of one column directly. Net-SNMP's agent would give the same reply, but take
 * twice as long.
 * @param answer Receives the reply (wire/pdu.h). It is left empty if the function returns false.
 * @return false if Net-SNMP's agent must answer, because the manager cannot see the whole table, or
 *     the repetitions run past its end.
 */
bool snmp_tables_walk(struct snmp_tables *registered, const netsnmp_pdu *request,
                      struct octets *answer);

/** Free the registered tables, after Net-SNMP has been shut down. `registered` may be NULL. */
void snmp_tables_free(struct snmp_tables *registered);

#endif
