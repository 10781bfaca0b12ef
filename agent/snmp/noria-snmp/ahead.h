/*
 * Reads ahead for managers that walk tables with consecutive requests. From the third request on,
 * noria-snmp fetches several replies' worth of variables from the agent at once, and answers the
 * following requests from the surplus.
 *
 * The buffered variables are at most a second old, like the agent's own cached tables. They are
 * served only to the manager whose request caused the read-ahead: the SNMP version, the user or
 * community, and the socket must be the same.
 */
#ifndef NORIA_SNMP_CHILD_AHEAD_H
#define NORIA_SNMP_CHILD_AHEAD_H

#include <net-snmp/net-snmp-config.h>

#include <net-snmp/net-snmp-includes.h>

#include "agent/snmp/wire/octets.h"

/** The maximum number of variables to read ahead. The agent's own limit must allow this many. */
#define AHEAD_MAX 400

/**
 * Take the variables for a request from the read-ahead buffer, if it has them.
 * @param[out] variables Points into the buffer, and is valid until the next call. The list has no
 *     end mark.
 * @return The number of variables. 0 means that the agent must be queried.
 */
size_t ahead_take(const netsnmp_pdu *request, struct octets *variables);

/**
 * Write the query for the agent (link.h): either the request itself, or a larger one that reads
 * ahead. Call it after ahead_take().
 */
void ahead_write(netsnmp_pdu *request);

/**
 * Return how many variables of the agent's reply, at most, answer the manager's request. Any
 * further variables were read ahead. Call it after ahead_write().
 */
size_t ahead_count(const netsnmp_pdu *request);

/**
 * Buffer the variables that the agent has returned beyond those of the request.
 * @param answer The reply, with the request's own variables.
 * @param rest The surplus variables, still encoded.
 */
void ahead_keep(const netsnmp_pdu *request, netsnmp_pdu *answer, const struct octets *rest);

/**
 * Query the agent, without waiting, for the variables that the manager will request next. Call it
 * after the request has been answered.
 */
void ahead_ask(netsnmp_pdu *request);

/** Discard everything that was read ahead. Call it when something has changed. */
void ahead_forget(void);

#endif
