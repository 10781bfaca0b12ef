/*
 * Helpers that the VRRP tables of KEEPALIVED-MIB share.
 */
#ifndef NORIA_SNMP_KEEPALIVED_VRRP_H
#define NORIA_SNMP_KEEPALIVED_VRRP_H

#include "agent/mib/keepalived.h"

/**
 * Convert a state name, such as "master", to a VrrpState. An unknown name or NULL gives unknown(4).
 */
uint64_t keepalived_vrrp_state(const char *name);

/** Get the VrrpState of an instance or a group. */
bool keepalived_vrrp_state_of(const struct lyd_node *row, struct snmp_value *value);

/**
 * Get the MIB value that says whether a notify script runs on a state change: enabled(1) or
 * disabled(2).
 */
bool keepalived_vrrp_notifies(const struct lyd_node *row, struct snmp_value *value);

/** Convert a scope name, such as "global", to an InetScopeType. */
uint64_t keepalived_vrrp_scope(const char *name);

/**
 * Convert an IP address to octets. The text may have a prefix length. Return false if `text` is
 * NULL.
 */
bool keepalived_vrrp_octets(const char *text, struct snmp_value *value);

/**
 * Get the number of a routing table, which is given as a number or as one of the kernel's names.
 */
bool keepalived_vrrp_table(const char *name, struct snmp_value *value);

/**
 * Get the protocol number of a route or rule plus 1, as keepalived reports it. A NULL name means
 * the protocol "keepalived".
 */
bool keepalived_vrrp_protocol(const char *name, struct snmp_value *value);

/**
 * Parse the number at the start of a text. Return false if `text` is NULL or does not start with a
 * number.
 */
bool keepalived_vrrp_number(const char *text, struct snmp_value *value);

/**
 * Get the destination realm (_to) or the source realm (_from) of a route or rule. The configured
 * value is "from/to", or only the destination.
 */
bool keepalived_vrrp_realm_to(const struct lyd_node *row, struct snmp_value *value);
bool keepalived_vrrp_realm_from(const struct lyd_node *row, struct snmp_value *value);

/** Copy a text into `value`, truncated to SNMP_TEXT_MAX bytes. Return false if `text` is NULL. */
bool keepalived_vrrp_text(const char *text, struct snmp_value *value);

#endif
