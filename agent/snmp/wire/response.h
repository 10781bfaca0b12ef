/*
 * Encodes SNMPv2c responses in BER, directly from the variables that were read ahead.
 *
 * Net-SNMP would build a second PDU and a list with a kilobyte for each variable, which would take
 * most of noria-snmp's time in a walk. The output is identical to Net-SNMP's. The function is pure.
 * Any thread.
 */
#ifndef NORIA_SNMP_WIRE_RESPONSE_H
#define NORIA_SNMP_WIRE_RESPONSE_H

#include "agent/snmp/wire/pdu.h"

/** The maximum size of a response that this code encodes, in bytes. */
#define RESPONSE_MAX 16384

/** A complete encoded SNMP message. */
struct response {
    size_t length;
    unsigned char octets[RESPONSE_MAX];
};

/**
 * Encode the response to a request.
 * @param variables All unread variables in this buffer go into the response.
 * @return false if Net-SNMP must encode the response: it is not SNMPv2c, is too long, or has a
 *     value of a rare type.
 */
bool response_write(struct response *response, const netsnmp_pdu *request, struct octets variables);

#endif
