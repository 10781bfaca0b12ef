/*
 * Responses of SNMPv2c in BER, written straight from the variables that were read ahead.
 *
 * Net-SNMP would make a list of them, with a kilobyte for each, and a second PDU. That takes most
 * of noria-snmp's time in a walk. The octets are the same as Net-SNMP's. Pure; any thread.
 */
#ifndef NORIA_SNMP_WIRE_RESPONSE_H
#define NORIA_SNMP_WIRE_RESPONSE_H

#include "agent/snmp/wire/pdu.h"

/** The longest response that is written here, in octets. */
#define RESPONSE_MAX 16384

/** A whole message. */
struct response {
    size_t length;
    unsigned char octets[RESPONSE_MAX];
};

/**
 * Write the response to a request.
 * @param variables All that is left to be read of them is the response's.
 * @return false: Net-SNMP has to write it, as it is of another version, is too long, or has a value
 * of a rare type.
 */
bool response_write(struct response *response, const netsnmp_pdu *request, struct octets variables);

#endif
