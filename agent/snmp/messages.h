/*
 * The messages between the agent and noria-snmp. octets.h defines their encoding.
 *
 * noria-snmp speaks SNMP with managers and targets: it handles transport, BER, message processing
 * and the User-based Security Model. The agent answers the requests, after checking community,
 * user, address and view.
 *
 * noria-snmp sends numbered questions, and the agent's reply carries the question's number. The
 * agent never sends a question, so the two cannot deadlock. When the agent has instructions, it
 * sends SNMP_WAKE, and noria-snmp fetches them one by one.
 *
 * The agent trusts noria-snmp in only two things: that a user has the keys which the agent
 * supplied, and the counts of SNMP messages.
 */
#ifndef NORIA_SNMP_MESSAGES_H
#define NORIA_SNMP_MESSAGES_H

#include "agent/snmp/settings.h"
#include "agent/snmp/wire/octets.h"

/** Kinds of messages. */
enum snmp_message {
    /** Questions from noria-snmp, to which the agent replies. */
    /** noria-snmp has just started and has no settings yet. The reply is SNMP_ENGINE. */
    SNMP_HELLO = 1,
    SNMP_FETCH, /**< Requests the next instruction, and confirms that the previous one is done. */
    /**
     * Carries an address, and asks whether that host may send requests. The reply is SNMP_YES or
     * SNMP_NOTHING.
     */
    SNMP_ADMIT,
    /** Carries counters and then a PDU. The reply is SNMP_RESPONSE, SNMP_LATER or SNMP_NOTHING. */
    SNMP_REQUEST,

    /** Messages from noria-snmp that get no reply. */
    SNMP_LOG,         /**< Carries a log level (log.h) and a line. */
    SNMP_LIBRARY_LOG, /**< Like SNMP_LOG, for a line from Net-SNMP. */

    /** Messages from the agent. */
    SNMP_WAKE,     /**< Tells noria-snmp to fetch instructions. */
    SNMP_NOTHING,  /**< There is no instruction to fetch, or no response to send. */
    SNMP_ENGINE,   /**< Carries the engine ID and the boot count. */
    SNMP_MANAGERS, /**< Carries all users and targets, which replace the previous ones. */
    SNMP_SOCKET,   /**< Carries a UDP socket or a TCP connection, and its number. */
    SNMP_CLOSE,    /**< Carries the number of a socket to close. */
    SNMP_NOTIFY,   /**< Carries the variables of a notification for all targets. */
    SNMP_YES,
    SNMP_RESPONSE, /**< Carries an error status and variables. */
    /**
     * The settings are being changed. noria-snmp must fetch its instructions and then repeat the
     * request.
     */
    SNMP_LATER,
};

/** Serialise what noria-snmp needs to know about the users and targets. */
void messages_put_managers(struct octets *octets, const struct snmp_settings *settings);

/**
 * Parse the output of messages_put_managers().
 * @return Settings that hold only users and targets, or NULL if the message is malformed.
 */
struct snmp_settings *messages_get_managers(struct octets *octets);

/** Serialise the increase of Net-SNMP's counters (snmp_get_statistic()) since the last call. */
void messages_put_counters(struct octets *octets);

/** Parse the output of messages_put_counters(), and add it to the counters of this process. */
void messages_get_counters(struct octets *octets);

#endif
