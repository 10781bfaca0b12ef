/*
 * The judge of directors and virtual servers: from an observation to conditions. Pure; any thread.
 */
#ifndef NORIA_IPVS_JUDGE_H
#define NORIA_IPVS_JUDGE_H

#include "agent/event/judgement.h"
#include "backends/ipvs/kernel/reach.h"
#include "backends/ipvs/model/capacity.h"
#include "backends/ipvs/model/observation.h"
#include "backends/ipvs/routes/status.h"

/** What the kernel's table has of a real server. */
enum ipvs_holding {
    IPVS_HOLDING_UNREAD, /**< The table is too large for each reading of the status; comparisons
                            watch it. */
    IPVS_HOLDING_ACTIVE,
    IPVS_HOLDING_QUIET, /**< It has weight 0. */
    IPVS_HOLDING_ABSENT,
};

/** A real server that is to take new connections, by its configuration, checks and orders. */
struct ipvs_real_observation {
    const struct lyd_node *node;
    const char *address, *method;
    enum ipvs_holding holding;
    struct ipvs_route route;
};

/** A virtual server that is to be served. All is borrowed. */
struct ipvs_server_observation {
    const struct lyd_node *node;
    bool elsewhere;     /**< Its director has a network namespace of its own. */
    bool director_down; /**< Nothing else is known then. */
    bool suspended;     /**< The node is a standby whose checks rest; the table was not read. */
    bool standby;       /**< It has addresses, and none of them is local. */
    bool stands_by;     /**< By an order. Only the real servers and their routes are known then. */
    bool learning;   /**< It has a route or a bound address, and synchronisation has just begun. */
    bool no_carrier; /**< The interface for the address that another member holds. */
    bool changing;   /**< The table differs, and the agent is changing it just now. */

    int table_error; /**< An errno. */
    enum ipvs_capacity capacity;
    bool quorum_lost; /**< The judge of the health checks says so. */
    bool silent;      /**< All of its real servers are silent (director/silence.h). */
    bool lacks_rules; /**< In nftables. */

    /* Its first address of each sort, or NULL. */
    const char *absent;   /**< Neither local, nor floating, nor of VRRP. */
    const char *cut_off;  /**< On an interface that is down, or has no carrier. */
    const char *unlinked; /**< The same, but packets may come by other interfaces. */
    const char *dropped;  /**< keepalived's packet filter drops what is sent to it. */

    const struct ipvs_real_observation *reals;
    size_t real_count;
    int route_error;        /**< Of a look-up of their routes; an errno. */
    bool some_forward_ipv4; /**< At least one interface forwards. */

    const struct lyd_node *announce; /**< NULL: it announces nothing, and the rest is unset. */
    enum ipvs_offer_status offer;
    const char *offer_reason; /**< Why it is not offered, as a clause. */
    int64_t offer_waited;     /**< Milliseconds. */
    bool unexported;          /**< The routing daemon gives one of its routes to no neighbour. */
    bool offer_floats;        /**< The address that is absent may well be on another node. */
};

/** Room for ipvs_resource(). */
#define IPVS_RESOURCE_SIZE 160

/** All kinds of conditions. */
extern const struct condition_table ipvs_conditions;

/** The alarm of a shortage. @param[out] qualifier Static, or NULL. */
const struct condition_kind *ipvs_shortage_alarm(enum shortage_kind kind, const char **qualifier);

/** The instance path of an observation's virtual server, or else its director. @return resource. */
const char *ipvs_resource(const struct ipvs_observation *observation,
                          char resource[IPVS_RESOURCE_SIZE]);

/** Add the conditions of an observation to a judgement. */
void ipvs_judge(const struct ipvs_observation *observation, struct judgement *judgement);

#endif
