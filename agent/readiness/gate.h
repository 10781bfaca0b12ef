/*
 * The gate is the rule that decides when a node starts to serve an address or a route, and when it
 * yields the service to another member.
 *
 * The rule is pure. Any thread. Times are in milliseconds, on a clock that is never 0.
 */
#ifndef NORIA_READINESS_GATE_H
#define NORIA_READINESS_GATE_H

#include "agent/readiness/readiness.h"

/** A node yields a service after it has been not ready for this long. */
#define GATE_PATIENCE_MS 3000

/**
 * A yield counts as futile if the member that took over has failed too, and the fault returns
 * within this time.
 */
#define GATE_RELAPSE_MS 30000

/**
 * A node takes a service back after it has been ready for this long. Each further yield doubles the
 * wait.
 */
#define GATE_CALM_MS 10000

/** The count of recent yields is reset after this long without a yield. */
#define GATE_MEMORY_MS 1800000

/** The rule's state for one service. Initialise it with {0}. */
struct gate {
    bool closed;     /**< The last decision was that the node must not serve. */
    bool yielded;    /**< The gate closed while the node was serving. */
    bool forced;     /**< readiness_override() has forced the gate open. */
    unsigned yields; /**< The number of recent yields. */
    /** The number of futile yields in a row. Each multiplies the wait before a yield by eight. */
    unsigned futile;
    int64_t last_yield;
    int64_t recalled; /**< When a yield ended because no other member was ready, or 0. */
    int64_t due;      /**< When the decision will change if the inputs stay the same, or 0. */
};

/** The inputs of the rule. */
struct gate_facts {
    enum service_kind kind;
    struct service_state own;
    struct service_peers peers;
    bool yields; /**< The setting track-readiness: the node yields when it is not ready. */
    int64_t now;
};

/** Whether the node may serve. */
bool gate_allows(struct gate *gate, const struct gate_facts *facts);

#endif
