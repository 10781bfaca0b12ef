/*
 * The rule by which a node begins to serve an address or a route, and gives it away.
 * Pure; any thread. Times are milliseconds of a clock that is never 0.
 */
#ifndef NORIA_READINESS_GATE_H
#define NORIA_READINESS_GATE_H

#include "agent/readiness/readiness.h"

/** A node yields after it has been not ready for so long. */
#define GATE_PATIENCE_MS 3000

/** A yield was futile if the taker has failed, too, and the fault is back within this time. */
#define GATE_RELAPSE_MS 30000

/** It returns after it has been ready for so long. Each further yield doubles that. */
#define GATE_CALM_MS 10000

/** Yields are recent until there has been none for so long. */
#define GATE_MEMORY_MS 1800000

/** What the rule remembers of one service. Begin with {0}. */
struct gate {
    bool closed;     /**< The last answer was no. */
    bool yielded;    /**< It was closed while the node served. */
    bool forced;     /**< readiness_override(). */
    unsigned yields; /**< Recent ones. */
    unsigned futile; /**< Futile ones in a row. Each makes the patience eight times as long. */
    int64_t last_yield;
    int64_t recalled; /**< When a yield has ended because no other member was fit, or 0. */
    int64_t due;      /**< When the answer changes if the facts stay as they are, or 0. */
};

/** What the rule goes by. */
struct gate_facts {
    enum service_kind kind;
    struct service_state own;
    struct service_peers peers;
    bool yields; /**< track-readiness. */
    int64_t now;
};

/** Whether the node may serve. */
bool gate_allows(struct gate *gate, const struct gate_facts *facts);

#endif
