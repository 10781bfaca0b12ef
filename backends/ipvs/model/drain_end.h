/*
 * Decides whether a server that drains, or stays for its clients, is empty.
 *
 * ipvs_judge_drain() is the only answer to that question. drains.c reads its input once a second.
 * tests/unit/drain_end.c is its table of cases. The function is pure. Any thread.
 */
#ifndef NORIA_IPVS_DRAIN_END_H
#define NORIA_IPVS_DRAIN_END_H

#include "agent/steering/progress.h"
#include "agent/steering/steering.h"

/** What the kernel says of a server, in one service or in all of its virtual server. */
struct drain_count {
    uint64_t open;        /**< Established connections. */
    uint64_t half_closed; /**< Connections that only the client has closed. */
    /** Connections with a FIN of which IPVS cannot tell more, as with direct routing. */
    uint64_t closing;
    uint64_t flows;    /**< UDP flows. */
    uint64_t awaited;  /**< The flows and sticky clients for which the drain waits. */
    bool is_movable;   /**< The drain's end moves flows or sticky clients. */
    uint64_t packets;  /**< The counter of packets, in both directions. */
    uint64_t accepted; /**< The counter of connections. */
};

/** One look at a server. The times are those of uv_hrtime(). */
struct drain_look {
    struct drain_count count;
    bool is_unknown; /**< The kernel could not be read. */
    uint64_t now, begun;
    uint64_t due; /**< The deadline, or 0. */
    enum master_progress master;
    bool is_standby;          /**< The counts are of copies, and so say nothing. */
    bool is_needed_elsewhere; /**< Another member has clients for it, or has yet to report. */
    /** The members follow each other's counts, so they allow for a late report or a failover. */
    bool is_shared;
};

/** What one look leaves for the next. It is all zero at first. */
struct drain_memory {
    uint64_t packets, accepted;
    uint64_t passed; /**< When packets were last seen to have passed. */
    uint64_t needed; /**< When any member last had clients. */
};

/** The result of ipvs_judge_drain(). */
struct drain_result {
    enum : uint8_t { DRAIN_GOES_ON, DRAIN_IS_EMPTY, DRAIN_TIMED_OUT } state;
    uint64_t clients;          /**< The clients of this node for which the drain waits. */
    struct steering_loss loss; /**< What the server loses if it leaves the table now. */
};

/** Judge one look, and update the memory. */
[[nodiscard]] struct drain_result ipvs_judge_drain(const struct drain_look *look,
                                                   struct drain_memory *memory);

#endif
