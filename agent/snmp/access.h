/*
 * SNMP access control: decides which managers may read, by their communities and addresses.
 *
 * This file decides for SNMPv1 and v2c, because Net-SNMP's tables accept a community only from a
 * configuration line. SNMPv3 is left to Net-SNMP's VACM (RFC 3415). Call the functions on the SNMP
 * thread.
 */
#ifndef NORIA_SNMP_ACCESS_H
#define NORIA_SNMP_ACCESS_H

#include <net-snmp/net-snmp-config.h>

#include <net-snmp/net-snmp-includes.h>
#include <netinet/in.h>

#include "agent/snmp/settings.h"

/**
 * Register the callbacks that check the access of each request. Call it after init_agent().
 * @param settings Points to the current settings, and is read at each request. While *settings is
 *     NULL, no manager is admitted.
 */
void snmp_access_register(struct snmp_settings *const *settings);

/**
 * Remove the placeholder VACM entry that was only needed during init_snmp(). Call it after
 * init_snmp().
 */
void snmp_access_registered(void);

/**
 * Unregister the access callbacks. Call it before Net-SNMP's shutdown, which would free the
 * callbacks' arguments.
 */
void snmp_access_forget(struct snmp_settings *const *settings);

/**
 * Return the login name under which a SET request is checked by access control (NACM).
 * @return The name, which `settings` owns, or NULL if the manager may only read.
 */
const char *snmp_access_writer(const struct snmp_settings *settings, const netsnmp_pdu *pdu);

/**
 * Return true if a manager that has been admitted is known to have read access to the whole subtree
 * below the OID `root`.
 */
bool snmp_access_sees_all(const struct snmp_settings *settings, const netsnmp_pdu *pdu,
                          const oid *root, size_t length);

/** Write the source address of a request to `host` as text, or "" if the request has none. */
void snmp_access_host(const netsnmp_pdu *pdu, char host[INET6_ADDRSTRLEN]);

#endif
