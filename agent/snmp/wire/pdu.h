/*
 * The encoding of PDUs between the agent and noria-snmp. It uses fixed-length fields and a list of
 * variables instead of BER.
 *
 * Whatever the sender wrote, the reader gets only PDUs whose lengths, types and values are
 * consistent.
 */
#ifndef NORIA_SNMP_WIRE_PDU_H
#define NORIA_SNMP_WIRE_PDU_H

#include <net-snmp/net-snmp-config.h>

#include <net-snmp/net-snmp-includes.h>

#include <string.h>

#include "agent/snmp/wire/octets.h"

/** A variable that points into a message buffer. Neither its name nor its value is aligned. */
struct pdu_variable {
    unsigned type;
    const unsigned char *name; /**< Read it with pdu_name_at(). */
    size_t name_length;        /**< The number of sub-identifiers, at most MAX_OID_LEN. */
    const unsigned char *value;
    size_t length; /**< The length of the value, which is valid for its type. */
};

/** Return one sub-identifier of a variable's OID. */
static inline uint32_t pdu_name_at(const struct pdu_variable *variable, size_t place)
{
    uint32_t number;
    memcpy(&number, variable->name + place * sizeof(number), sizeof(number));
    return number;
}

/** Write one variable. Call pdu_end_variables() after the last one. */
void pdu_put_variable(struct octets *octets, const netsnmp_variable_list *variable);

/** Write the mark that ends a list of variables. */
void pdu_end_variables(struct octets *octets);

/** Write a list of variables with its end mark. */
void pdu_put_variables(struct octets *octets, const netsnmp_variable_list *variables);

/**
 * Read a list of variables.
 * @return The list. Free it with snmp_free_varbind(), even if `octets` is then marked as bad.
 */
netsnmp_variable_list *pdu_get_variables(struct octets *octets);

/** Like pdu_get_variables(), but read at most `most` variables, and leave the others unread. */
netsnmp_variable_list *pdu_get_first_variables(struct octets *octets, size_t most);

/**
 * Read the next variable without copying it. Return false if none is left, or if the message is
 * malformed.
 */
bool pdu_next_variable(struct octets *octets, struct pdu_variable *variable);

/**
 * Write a request, including the requester's identity and address, the SNMP version and the
 * security parameters.
 * @param pdu Its transport_data must start with the manager's address.
 */
void pdu_put_request(struct octets *octets, const netsnmp_pdu *pdu);

/**
 * Read a request.
 * @return The PDU, or NULL if the message is malformed. Free it with snmp_free_pdu().
 */
netsnmp_pdu *pdu_get_request(struct octets *octets);

/** Write the header of a reply without an error. The caller then adds the variables. */
void pdu_begin_answer(struct octets *octets);

/** Write a reply: its error status and its variables. */
void pdu_put_answer(struct octets *octets, const netsnmp_pdu *pdu);

/**
 * Read a reply into a PDU that has no variables yet.
 * @param most The maximum number of variables to read. The others are left unread.
 * @return false if the message is malformed.
 */
bool pdu_get_answer(struct octets *octets, netsnmp_pdu *pdu, size_t most);

/**
 * Write the peer's address from a PDU's transport data, or an empty field if there is no address.
 */
void pdu_put_peer(struct octets *octets, const void *ends, int length);

#endif
