/*
 * The gate is the rule that decides when a node starts to serve an address or a route, and when it
 * yields (hands over) the service to another member of the device group.
 *
 * The rule is a pure function. Any thread. Times are in milliseconds, on a clock that is never 0.
 */
#ifndef NORIA_READINESS_GATE_H
#define NORIA_READINESS_GATE_H

#include "agent/readiness/readiness.h"

/** A node hands a service over to another member after it has been unready for this long. */
#define GATE_PATIENCE_MS 3000

/**
 * After handing a service over, a node resumes it once it has been ready for this long. Each
 * further handover doubles the wait.
 */
#define GATE_CALM_MS 10000

/** The count of a service's recent handovers is reset after this long without a handover. */
#define GATE_MEMORY_MS 1800000

/**
 * The state of the rule that decides whether this node serves one service or hands it over.
 * Initialise it with {0}.
 */
struct gate {
    bool closed;  /**< The last decision was that the node must not serve. */
    bool yielded; /**< The node was serving, and has handed the service over. */
    /** readiness_override() has allowed the node to serve although it is not ready. */
    bool forced;
    unsigned yields; /**< The number of recent handovers. */
    int64_t last_yield;
    /** The node waits for the members' fresh results, and then hands the service over. */
    bool doubts;
    /** The caller's number for its request for those results, or 0. The end of `doubts` clears it.
     */
    int64_t question;
    int64_t due; /**< When the decision will change if the inputs stay the same, or 0. */
};

/** The inputs from which gate_allows() decides whether this node may serve a service. */
struct gate_facts {
    enum service_kind kind;
    struct service_state own;
    struct service_peers peers;
    /** The setting track-readiness: the node hands the service over when it is not ready. */
    bool yields;
    int64_t now;
    bool answered; /**< All members have answered gate.question. */
};

/** Whether the node may serve. */
bool gate_allows(struct gate *gate, const struct gate_facts *facts);

#endif
