/*
 * Helpers that the tables of VRRP-MIB (RFC 2787) and VRRPV3-MIB (RFC 6527) share.
 *
 * As in keepalived, virtual routers of version 2 appear in both MIBs, and those of version 3 only
 * in VRRPV3-MIB. Rows are indexed by the interface's number, so a row exists only while its
 * interface does.
 */
#ifndef NORIA_SNMP_VRRP_MIB_H
#define NORIA_SNMP_VRRP_MIB_H

#include "backends/vrrp/mib/tables.h"

#define VRRP_MIB_LENGTH 7

/** vrrpMIB, { mib-2 68 }. */
extern const oid vrrp_mib[VRRP_MIB_LENGTH];

/** vrrpv3MIB, { mib-2 207 }. */
extern const oid vrrpv3_mib[VRRP_MIB_LENGTH];

/** Return whether a row, which is an instance or one of its addresses, uses VRRP version 2. */
bool vrrp_mib_is_v2(const struct lyd_node *row);

/** Get the InetAddressType of an instance, or of one of its addresses. */
bool vrrp_mib_family(const struct lyd_node *row, struct snmp_value *value);

/**
 * Write an instance's row index: the ifIndex of its interface, and its VRID.
 * @return The length of the index, which is 2. 0 if the interface is missing, or if the instance
 *     has the setting id-space, with which the two numbers need not be unique.
 */
size_t vrrp_mib_index(const struct lyd_node *row, const uint32_t *numbers, uint32_t *index);

/** Get the state: initialize(1), backup(2) or master(3). The fault state maps to initialize(1). */
bool vrrp_mib_state(const struct lyd_node *row, struct snmp_value *value);

/** Get the number of addresses that the instance advertises. */
bool vrrp_mib_address_count(const struct lyd_node *row, struct snmp_value *value);

/** RowStatus: active(1), or notInService(2) while the instance is not enabled. */
bool vrrp_mib_row_status(const struct lyd_node *row, struct snmp_value *value);

/** Set `value` to 0, for a column that is always zero. */
bool vrrp_mib_zero(const struct lyd_node *row, struct snmp_value *value);

#endif
