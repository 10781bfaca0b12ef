/*
 * Parses the next request of an SNMPv2c walk, without Net-SNMP's buffers and lists.
 *
 * Such a request differs from the previous one only in its request ID and in the OID of its single
 * variable. The functions are pure. Any thread.
 */
#ifndef NORIA_SNMP_WIRE_STEP_H
#define NORIA_SNMP_WIRE_STEP_H

#include "agent/snmp/wire/pdu.h"

/** Return whether a request is an SNMPv2c GETNEXT or GETBULK with exactly one variable. */
bool step_can_follow(const netsnmp_pdu *request);

/**
 * Parse the next request of a table walk by updating the previous request, `request`, in place.
 * step_can_follow() must be true of `request`.
 * @return false if the message is malformed, or differs in more than the request ID and the OID.
 *     `request` is then unchanged.
 */
bool step_read(netsnmp_pdu *request, const unsigned char *octets, size_t length);

#endif
