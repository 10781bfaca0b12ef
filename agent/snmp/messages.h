/*
 * What the agent and noria-snmp say to each other, as octets.h has messages.
 *
 * noria-snmp speaks SNMP with managers and targets: transport, BER, message processing and the
 * User-based Security Model. What is asked for is answered by the agent, which looks at community,
 * user, address and view. noria-snmp asks, and the agent answers with the number of the question.
 * The agent never asks, so the two cannot wait for each other. When the agent has orders, it
 * sends SNMP_WAKE, and noria-snmp fetches one order after the other. The agent believes it that a
 * user has the keys that it was given, and how many messages of which kind there were; nothing
 * else.
 */
#ifndef NORIA_SNMP_MESSAGES_H
#define NORIA_SNMP_MESSAGES_H

#include "agent/snmp/settings.h"
#include "agent/snmp/wire/octets.h"

/** Kinds of messages. */
enum snmp_message {
    /** Questions of noria-snmp. */
    SNMP_HELLO = 1, /**< A new process: it knows nothing. Answer: SNMP_ENGINE. */
    SNMP_FETCH,     /**< The next order; the one before has been carried out. */
    SNMP_ADMIT,     /**< May this host ask? An address. Answer: SNMP_YES or SNMP_NOTHING. */
    SNMP_REQUEST,   /**< Counters, then a PDU. Answer: SNMP_RESPONSE, SNMP_LATER or SNMP_NOTHING. */

    /** Statements of noria-snmp. */
    SNMP_LOG,         /**< A level of log.h, and a line. */
    SNMP_LIBRARY_LOG, /**< The same, of Net-SNMP's. */

    /** Of the agent. */
    SNMP_WAKE,     /**< Fetch. */
    SNMP_NOTHING,  /**< There is nothing to fetch, or no answer. */
    SNMP_ENGINE,   /**< The engine's identity and the number of this boot. */
    SNMP_MANAGERS, /**< Users and targets, those of before being void. */
    SNMP_SOCKET,   /**< Of UDP or of a connection, with a number, an enum snmp_socket. */
    SNMP_CLOSE,    /**< The number of a socket. */
    SNMP_NOTIFY,   /**< Variables, for all targets. */
    SNMP_YES,
    SNMP_RESPONSE, /**< An error and variables. */
    SNMP_LATER,    /**< Fetch first, then ask again: settings are being changed. */
};

/** Write what noria-snmp needs to know of users and targets. */
void messages_put_managers(struct octets *octets, const struct snmp_settings *settings);

/** Read that. @return Settings with nothing else; NULL if octets are bad. */
struct snmp_settings *messages_get_managers(struct octets *octets);

/** Write what has been counted since the last time (snmp_get_statistic()). */
void messages_put_counters(struct octets *octets);

/** Read that, and add it to what this process has counted. */
void messages_get_counters(struct octets *octets);

#endif
