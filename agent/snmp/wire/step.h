/*
 * The next request of a walk by SNMPv2c, read without Net-SNMP's buffers and lists.
 *
 * It differs from the request before only in its id and in the name of its one variable.
 * Pure; any thread.
 */
#ifndef NORIA_SNMP_WIRE_STEP_H
#define NORIA_SNMP_WIRE_STEP_H

#include "agent/snmp/wire/pdu.h"

/** Whether a request is a GETNEXT or GETBULK of SNMPv2c with one variable. */
bool step_can_follow(const netsnmp_pdu *request);

/**
 * Read a message into the request before it, of which step_can_follow() holds.
 * @return false: the message differs in more, or is not sound; the request is unchanged.
 */
bool step_read(netsnmp_pdu *request, const unsigned char *octets, size_t length);

#endif
