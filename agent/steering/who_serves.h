/*
 * Decides which servers of a virtual server get its clients, and whether those clients are served.
 *
 * who_serves() is the only answer to both questions. The IPVS table, the status, the routes and the
 * preview ask it, and a guard asks it what would be after a change. farm.h reads its input.
 * tests/unit/who_serves.c is its table of cases. The functions are pure. Any thread.
 */
#ifndef NORIA_STEERING_WHO_SERVES_H
#define NORIA_STEERING_WHO_SERVES_H

#include "agent/steering/steering.h"

/** What a server does for the clients. */
enum farm_role {
    FARM_REAL,
    FARM_BACKUP,     /**< A sorry server that has the checks of its virtual server. */
    FARM_SORRY_PAGE, /**< Any other sorry server. */
};

/** A server's place in the IPVS table, from the weakest to the strongest. */
enum farm_place {
    FARM_ABSENT,
    FARM_LINGERING, /**< It has weight 0 while any member has connections to it. */
    FARM_IDLE,      /**< It has weight 0, and no share in the hash of the scheduler mh. */
    FARM_PAUSED,    /**< It has weight 0, and keeps that share, as in a drain. */
    FARM_ACTIVE,    /**< It gets new clients. */
};

/** A real server with steering_takes_part(), or a sorry server. */
struct farm_server {
    enum farm_role role;
    uint32_t configured_weight;
    struct steering_verdict verdict;
    enum steering_order_kind order;
    /** With a weight or a force-up as the order: the weight, or STEERING_WEIGHT_CONFIGURED. */
    int32_t order_weight;
    bool drained;      /**< The drain of the order has finished. */
    bool is_removed;   /**< See steering_is_removed(). It has an order that keeps it out. */
    bool awaits_check; /**< It has checks, and no result yet. */
    bool stays;        /**< A sorry server's setting "inhibit". */
    /* who_serves() sets the next three fields. */
    bool is_kept; /**< It has failed, and gets clients because of farm.floor. */
    enum farm_place place;
    uint32_t weight; /**< In the table. Only FARM_ACTIVE has more than 0. */
    /* who_serves() does not read the other fields. */
    enum steering_stay stay;
    const struct lyd_node *node; /**< Borrowed. */
    struct steering_key key;     /**< Borrows its strings. */
};

/** The servers of a virtual server, with its rules. */
struct farm {
    struct farm_server *servers; /**< The real servers come first. */
    size_t count, room;
    /** A quorum of 0 leaves `was_lost` as it is, as for a virtual server without "health". */
    uint32_t quorum, hysteresis;
    bool was_lost;
    /** The setting min-servers. The servers with verdict.may_stay that failed last fill it up. */
    uint32_t floor;
    /** What a lost quorum takes away: nothing, the route of "announce", or the VRRP address. */
    enum { FARM_KEEPS_ADDRESS, FARM_LOSES_ROUTE, FARM_LOSES_ADDRESS } without_quorum;
    /* The following fields are facts of one IPVS service. They change no answer. */
    bool quiesces;     /**< Weight 0 sends the clients of a failed server elsewhere. */
    bool keeps_drains; /**< A draining server that has failed can keep its connections. */
};

/** What the clients get, from the worst to the best. */
enum farm_answer {
    SERVES_NOBODY,
    SERVES_SORRY_PAGE,
    SERVES_BY_FLOOR, /**< Only failed servers get clients, so nobody knows whether they work. */
    SERVES_FROM_BACKUP,
    SERVES,
};

/** The result of who_serves(). */
struct farm_state {
    enum farm_answer answer;
    bool quorum_lost;
    uint64_t weight_up; /**< The sum of farm_quorum_weight() over the real servers. */
};

/** Set the place and the weight of each server, and return the answer. */
struct farm_state who_serves(struct farm *farm);

/** Whether the clients are known to get a real answer. */
static inline bool farm_works(struct farm_state state)
{
    return state.answer >= SERVES_FROM_BACKUP;
}

/** Whether a change takes the last server that works, or else the last one that may work. */
static inline bool farm_loses_last(struct farm_state before, struct farm_state after)
{
    return before.answer >= SERVES_BY_FLOOR && after.answer < before.answer && !farm_works(after);
}

/**
 * Return the weight that a real server contributes to the quorum. The health checks keep their
 * running sum with it, so that one result costs the same in a farm of any size.
 * @param health Pass STEERING_DOWN for a server that awaits its first result while the quorum is
 *     lost, and STEERING_UP for one that the floor keeps.
 * @param weight The configured weight.
 */
uint32_t farm_quorum_weight(enum steering_health health, uint32_t weight,
                            enum steering_order_kind order, int32_t order_weight);

/** Return whether the quorum is lost, by keepalived's rules. `lost` is the previous state. */
bool farm_quorum_is_lost(bool lost, uint64_t weight, uint32_t quorum, uint32_t hysteresis);

#endif
