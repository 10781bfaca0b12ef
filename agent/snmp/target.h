/*
 * Maps a variable of an SNMP SET to its target, the configuration node that it stands for.
 *
 * The targets belong to one PDU, and see the configuration as it was when that PDU arrived. Call
 * the functions on the SNMP thread.
 */
#ifndef NORIA_SNMP_TARGET_H
#define NORIA_SNMP_TARGET_H

#include "agent/core/agent.h"
#include "agent/snmp/rows.h"

/**
 * The configuration entries that the variables of one SET can refer to. Zero-initialise before use.
 */
struct snmp_targets {
    struct snapshot *running; /**< A counted reference to the running configuration. */
    const struct unit *unit;  /**< The configuration list (a "unit") that `entries` belong to. */
    const struct entry **entries; /**< Sorted by entry number. The array is owned. */
    size_t count;
};

/**
 * Initialise `targets` with the current running configuration, in which the variables of one SET
 * are then looked up.
 */
void snmp_targets_begin(struct snmp_targets *targets, struct agent *agent);

/** Release the snapshot and the array that `targets` holds, and leave it empty. */
void snmp_targets_clear(struct snmp_targets *targets);

/**
 * Find the column that an OID refers to. `suffix` is the part of the OID after the table's OID.
 * @return SNMP_ERR_NOERROR if the column is writable, and otherwise the SNMP error to report.
 */
int snmp_target_column(const struct snmp_rows *rows, const oid *suffix, size_t length,
                       size_t *column);

/**
 * Convert a variable's value to the text form of the column's leaf.
 * @param[out] text Must have room for SNMP_TEXT_MAX + 1 bytes. An empty result means "no value" for
 *     KIND_ENUM_OR_NONE, and "do nothing" for KIND_ACTION.
 * @return SNMP_ERR_NOERROR, SNMP_ERR_WRONGTYPE, SNMP_ERR_WRONGLENGTH or SNMP_ERR_WRONGVALUE.
 */
int snmp_target_value(const struct snmp_rows *rows, size_t column, const netsnmp_variable_list *var,
                      char *text);

/**
 * Find the column's leaf or action in the row that an OID names.
 * @param[out] path The path of the leaf. The caller frees it.
 * @param[out] before The leaf's explicitly set value, or NULL if it has none. The caller frees it.
 * @return false if there is no such row.
 */
bool snmp_target_find(struct snmp_targets *targets, const struct snmp_rows *rows, size_t column,
                      const oid *suffix, size_t length, char **path, char **before);

/** Return whether a column stands for an rpc. For such a column, use snmp_target_rpc(). */
bool snmp_target_is_rpc(const struct snmp_rows *rows, size_t column);

/**
 * For a writable column that stands for an rpc, find the rpc and its input for the row that an OID
 * names. The row comes from the operational state, and need not be configured.
 * @param rows The table's current rows.
 * @param[out] path The path of the rpc. The caller frees it.
 * @param[out] value The value for the rpc's input leaf, whose name is the last component of the
 *     column's leaf path. The caller frees it.
 * @return false if there is no such row.
 */
bool snmp_target_rpc(const struct snmp_rows *rows, size_t column, const oid *suffix, size_t length,
                     char **path, char **value);

#endif
