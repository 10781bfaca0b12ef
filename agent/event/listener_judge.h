/*
 * Assesses the health of the agent's listening sockets: NETCONF, SNMP and HTTP.
 *
 * Each of these servers is up only while all its sockets are open and its child program accepts
 * messages. While a server is down, none of its listeners is reported as observed. The listeners
 * then have the status "unknown", with the reason why the server is down.
 *
 * Called from backend_ops.judge, on any thread.
 */
#ifndef NORIA_EVENT_LISTENER_JUDGE_H
#define NORIA_EVENT_LISTENER_JUDGE_H

#include "agent/core/backend.h"
#include "agent/event/judgement.h"

/** What the configuration asks of a listener. */
enum listener_use {
    LISTENER_UNUSED,    /**< The listener's protocol is turned off. */
    LISTENER_BOUND,     /**< This node must have the listener's address. */
    LISTENER_FREE_BIND, /**< Another node may hold the address (IP_FREEBIND). */
};

/** The kinds of faults that keep clients from a server. They index listener_conditions. */
enum listener_fault {
    LISTENER_NOT_LISTENING,
    LISTENER_ADDRESS_UNKNOWN,
    LISTENER_KEYS_UNFIT, /**< A user's keys do not fit this node. The server adds this kind itself.
                          */
};

/** The table of those kinds, for backend_ops.conditions. */
extern const struct condition_table listener_conditions;

/**
 * Check one listener, and add the result to `judgement`.
 * @param listener The listener's configuration, with a leaf "address".
 */
void listener_judge(struct backend *part, const struct lyd_node *listener, enum listener_use use,
                    struct judgement *judgement);

#endif
