/*
 * PDUs between the agent and noria-snmp, without BER: fields of a fixed length, and variables.
 *
 * Whoever reads them gets a PDU in which lengths, types and values agree, whatever was sent.
 */
#ifndef NORIA_SNMP_WIRE_PDU_H
#define NORIA_SNMP_WIRE_PDU_H

#include <net-snmp/net-snmp-config.h>

#include <net-snmp/net-snmp-includes.h>

#include <string.h>

#include "agent/snmp/wire/octets.h"

/** A variable where it stands in octets. Neither its name nor its value is aligned. */
struct pdu_variable {
    unsigned type;
    const unsigned char *name; /**< Read by pdu_name_at(). */
    size_t name_length;        /**< In numbers; at most MAX_OID_LEN. */
    const unsigned char *value;
    size_t length; /**< Of the value, as its type demands. */
};

/** One number of a variable's name. */
static inline uint32_t pdu_name_at(const struct pdu_variable *variable, size_t place)
{
    uint32_t number;
    memcpy(&number, variable->name + place * sizeof(number), sizeof(number));
    return number;
}

/** Write one variable. pdu_end_variables() follows the last one. */
void pdu_put_variable(struct octets *octets, const netsnmp_variable_list *variable);

/** Write the end of the variables. */
void pdu_end_variables(struct octets *octets);

/** Write variables. */
void pdu_put_variables(struct octets *octets, const netsnmp_variable_list *variables);

/**
 * Read variables.
 * @return To be freed with snmp_free_varbind(), also if octets are bad then.
 */
netsnmp_variable_list *pdu_get_variables(struct octets *octets);

/** The same of the first of them; the others are left to be read. */
netsnmp_variable_list *pdu_get_first_variables(struct octets *octets, size_t most);

/** Read a variable without a copy. @return false if none is left, or if octets are bad. */
bool pdu_next_variable(struct octets *octets, struct pdu_variable *variable);

/**
 * Write a request: with who asks, by which version and security, from where.
 * @param pdu Its transport_data begins with the manager's address.
 */
void pdu_put_request(struct octets *octets, const netsnmp_pdu *pdu);

/** Read a request. @return To be freed with snmp_free_pdu(); NULL if octets are bad. */
netsnmp_pdu *pdu_get_request(struct octets *octets);

/** Write the beginning of an answer without an error; its variables follow. */
void pdu_begin_answer(struct octets *octets);

/** Write an answer: its error and its variables. */
void pdu_put_answer(struct octets *octets, const netsnmp_pdu *pdu);

/**
 * Read an answer into a PDU without variables.
 * @param most Of its variables; others are left to be read.
 * @return false if octets are bad.
 */
bool pdu_get_answer(struct octets *octets, netsnmp_pdu *pdu, size_t most);

/** Write the address that a transport leaves with a PDU, or nothing. */
void pdu_put_peer(struct octets *octets, const void *ends, int length);

#endif
