/*
 * Reads ahead from the AgentX master agent. One system call both waits for the next message and
 * receives it, where Net-SNMP would need two. The message is handed to Net-SNMP when Net-SNMP next
 * reads the transport.
 *
 * The end of the connection is held back while Net-SNMP waits for a response; only that request
 * fails. Net-SNMP 5.9 registers and says good-bye from within a list of callbacks, and frees that
 * list at a disconnection. It would also take the remaining tables for registered, and never offer
 * them to the next master agent.
 *
 * Call the functions on the SNMP thread.
 */
#ifndef NORIA_SNMP_AHEAD_H
#define NORIA_SNMP_AHEAD_H

#include <net-snmp/net-snmp-config.h>

#include <net-snmp/net-snmp-includes.h>

/** Enable read-ahead on a session that has just connected. Do nothing if it uses datagrams. */
void snmp_ahead_adopt(netsnmp_session *session);

/** Return whether read-ahead is enabled on a transport. */
bool snmp_ahead_has(const netsnmp_transport *transport);

/**
 * Wait a few milliseconds for the next message on a transport with read-ahead, and receive it.
 * @return Whether Net-SNMP has something to read: a message, or the end of the connection.
 */
bool snmp_ahead_wait(netsnmp_transport *transport);

/**
 * Discard what was read ahead but not passed to Net-SNMP. Call it when the library is shut down.
 */
void snmp_ahead_forget(void);

#endif
