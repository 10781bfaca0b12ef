/*
 * The judge of directors and virtual servers: it derives conditions (faults, pending and unknown
 * states) from an observation. The functions are pure. Any thread.
 */
#ifndef NORIA_IPVS_JUDGE_H
#define NORIA_IPVS_JUDGE_H

#include "agent/event/judgement.h"
#include "backends/ipvs/kernel/reach.h"
#include "backends/ipvs/model/capacity.h"
#include "backends/ipvs/model/observation.h"
#include "backends/ipvs/routes/status.h"

/** The state of a real server in the kernel's table. */
enum ipvs_holding {
    /** The table is too large to read for every status query, so only the drift checks watch it. */
    IPVS_HOLDING_UNREAD,
    IPVS_HOLDING_ACTIVE,
    IPVS_HOLDING_QUIET, /**< The real server has weight 0. */
    IPVS_HOLDING_ABSENT,
};

/** A real server that should take new connections, given its configuration, checks and orders. */
struct ipvs_real_observation {
    const struct lyd_node *node;
    const char *address, *method;
    enum ipvs_holding holding;
    struct ipvs_route route;
};

/** What was observed of a virtual server that should be served. All pointers are borrowed. */
struct ipvs_server_observation {
    const struct lyd_node *node;
    bool elsewhere;     /**< Its director has a network namespace of its own. */
    bool director_down; /**< The director is down, so nothing else is known. */
    bool suspended; /**< The node is a standby whose checks are paused. The table was not read. */
    bool standby;   /**< The server has addresses, but none of them is local. */
    /** An order has put the server on standby. Only the real servers and their routes are known. */
    bool stands_by;
    /**
     * The server has a route or a bound address, and connection synchronisation has only just
     * begun.
     */
    bool learning;
    /** Another member holds the address, and its interface here has no carrier. */
    bool no_carrier;
    bool changing; /**< The table differs, but the agent is changing it right now. */

    int table_error; /**< The errno of reading the table, or 0. */
    enum ipvs_capacity capacity;
    bool quorum_lost; /**< The health checks report the quorum as lost. */
    bool silent;      /**< All of its real servers are silent (director/silence.h). */
    bool lacks_rules; /**< The server's nftables rules are not as configured. */

    /* Each of these is the server's first address with that problem, or NULL. */
    const char *absent;   /**< The address is not local, not floating, and not managed by VRRP. */
    const char *cut_off;  /**< The address's interface is down, or has no carrier. */
    const char *unlinked; /**< Like `cut_off`, but packets may arrive on other interfaces. */
    const char *dropped;  /**< keepalived's packet filter drops packets to the address. */

    const struct ipvs_real_observation *reals;
    size_t real_count;
    int route_error;        /**< The errno of looking up the real servers' routes, or 0. */
    bool some_forward_ipv4; /**< At least one interface forwards IPv4. */

    /** NULL if the server announces no route. The fields below are then unset. */
    const struct lyd_node *announce;
    enum ipvs_offer_status offer;
    const char *offer_reason; /**< Why the route is not offered, as a clause. */
    int64_t offer_waited;     /**< How long the offer has waited, in milliseconds. */
    bool unexported;          /**< The routing daemon exports one of its routes to no neighbour. */
    bool offer_floats;        /**< The absent address may legitimately be on another node. */
};

/** The buffer size for ipvs_resource(). */
#define IPVS_RESOURCE_SIZE 160

/** All kinds of conditions of the IPVS backend. */
extern const struct condition_table ipvs_conditions;

/**
 * Return the alarm for a kind of shortage.
 * @param[out] qualifier The alarm's qualifier, as a static string, or NULL.
 */
const struct condition_kind *ipvs_shortage_alarm(enum shortage_kind kind, const char **qualifier);

/**
 * Write the instance path of an observation's virtual server, or else of its director, to
 * `resource`. Return `resource`.
 */
const char *ipvs_resource(const struct ipvs_observation *observation,
                          char resource[IPVS_RESOURCE_SIZE]);

/** Add the conditions of an observation to a judgement. */
void ipvs_judge(const struct ipvs_observation *observation, struct judgement *judgement);

#endif
