/*
 * Reading ahead: who walks through tables asks for one piece after the other. From the third on,
 * the agent is asked for several at once, and the next ones are answered with what is left.
 *
 * What was read is as old as a second at most, as the agent's own tables are. It is for the manager
 * alone that has asked, by the same version, user or community, from the same socket.
 */
#ifndef NORIA_SNMP_CHILD_AHEAD_H
#define NORIA_SNMP_CHILD_AHEAD_H

#include <net-snmp/net-snmp-config.h>

#include <net-snmp/net-snmp-includes.h>

#include "agent/snmp/wire/octets.h"

/** So many variables are read ahead at most; the agent has to allow it. */
#define AHEAD_MAX 400

/**
 * Take the variables that a request asks for, if they are there.
 * @param[out] variables A view of them, to be read before the next call; it has no end mark.
 * @return How many they are; 0: ask the agent.
 */
size_t ahead_take(const netsnmp_pdu *request, struct octets *variables);

/** Write what to ask the agent (link.h): the request, or more. After ahead_take(). */
void ahead_write(netsnmp_pdu *request);

/** How many variables of the agent's answer, at most, are for the request. After ahead_write(). */
size_t ahead_count(const netsnmp_pdu *request);

/**
 * Keep what the agent has answered beyond that.
 * @param answer With those of the request.
 * @param rest The others, to be read.
 */
void ahead_keep(const netsnmp_pdu *request, netsnmp_pdu *answer, const struct octets *rest);

/** Once a request is answered, ask the agent for what will be asked for next. */
void ahead_ask(netsnmp_pdu *request);

/** Forget everything: something has changed. */
void ahead_forget(void);

#endif
