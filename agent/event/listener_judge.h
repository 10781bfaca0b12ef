/*
 * The judge of the agent's listeners: NETCONF, SNMP and HTTP.
 *
 * Each of these servers is up only while all its sockets are open and its child program accepts
 * messages. While a server is down, the judge lists none of its listeners. They then have the
 * status unknown, with the reason why the server is down.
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

/** The kinds of conditions, for backend_ops.conditions. */
extern const struct condition_table listener_conditions;

/** Observe and judge one listener. @param listener Its configuration, with a leaf 'address'. */
void listener_judge(struct backend *part, const struct lyd_node *listener, enum listener_use use,
                    struct judgement *judgement);

#endif
