/*
 * Handles SNMP SET. All variables of a PDU form one transaction (RFC 3416, 4.2.5).
 *
 * Net-SNMP runs a SET in phases, and in each phase calls every table that has variables in the PDU:
 * - RESERVE1 checks each variable on its own.
 * - RESERVE2 checks whether all of them together could be committed.
 * - ACTION commits them.
 * - COMMIT has nothing left to do.
 * - UNDO commits the previous values again. It is needed when another AgentX subagent's variables
 *   fail.
 *
 * In a device group, a variable of a READ_WRITE_MEMBER column becomes this member's value
 * (member_rows.h). The user needs only the right to write the column's leaf.
 *
 * The commit is like any other client's: it is subject to access control, validated, journalled and
 * reported. Call the functions on the SNMP thread.
 */
#ifndef NORIA_SNMP_SET_H
#define NORIA_SNMP_SET_H

#include "agent/snmp/cache.h"
#include "agent/snmp/settings.h"

#include <net-snmp/agent/net-snmp-agent-includes.h>

struct snmp_set;

/** What the SET handler needs from the rest of the agent. */
struct snmp_set_context {
    struct agent *agent;
    struct snmp_cache *cache; /**< The cached MIB tables, which are read again after a commit. */
    /** Points to the current settings. While *settings is NULL, nobody may write. */
    struct snmp_settings *const *settings;
    /**
     * Called before the SNMP thread starts a transaction, which may block that thread.
     * @return Whether the transaction may start.
     */
    bool (*begin_change)(void *owner);
    void (*end_change)(void *owner); /**< Called after the transaction. */
    void *owner;
};

/** Create the SET handler. */
struct snmp_set *snmp_set_new(const struct snmp_set_context *context);

/** Free the SET handler. `set` may be NULL. */
void snmp_set_free(struct snmp_set *set);

/**
 * Run one phase of a SET for the variables of one table.
 * @param root The table's OID.
 * @return An SNMP error that concerns no particular variable. An error of one variable is set in
 *     `requests`.
 */
int snmp_set_phase(struct snmp_set *set, const struct snmp_rows *rows, const oid *root,
                   size_t root_length, netsnmp_agent_request_info *info,
                   netsnmp_request_info *requests);

#endif
