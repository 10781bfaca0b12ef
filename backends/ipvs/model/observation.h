/*
 * What the parts of the backend see of a director, as plain values for the judge (../judge.h). All
 * texts are borrowed. An observation with nothing but its topic and names says that all is well.
 */
#ifndef NORIA_IPVS_OBSERVATION_H
#define NORIA_IPVS_OBSERVATION_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "agent/node/shortage.h"

/** What an observation is about, and the member that it has. All but the first two are published.
 */
enum ipvs_topic {
    IPVS_TOPIC_SERVER,       /**< server */
    IPVS_TOPIC_ORDER,        /**< drain */
    IPVS_TOPIC_STATUS,       /**< status */
    IPVS_TOPIC_DRIFT,        /**< drift, of what is configured in IPVS */
    IPVS_TOPIC_FOREIGN,      /**< drift, of services that are not configured */
    IPVS_TOPIC_SILENCE,      /**< silence */
    IPVS_TOPIC_NAT_PORTS,    /**< few_ports */
    IPVS_TOPIC_ROUTES,       /**< routes */
    IPVS_TOPIC_RULES,        /**< rules */
    IPVS_TOPIC_RULES_DRIFT,  /**< drift, of what the rules need */
    IPVS_TOPIC_RULES_READ,   /**< rules_error */
    IPVS_TOPIC_INTERFACE,    /**< absent_interface */
    IPVS_TOPIC_SURROUNDINGS, /**< surroundings */
    IPVS_TOPIC_ROUTING,      /**< routing */
};

/** Differences between the kernel and the configuration. */
struct ipvs_drift_observation {
    size_t count;
    const char *text;  /**< Names them. */
    size_t untold;     /**< Those that the text leaves out. */
    const char *place; /**< Of RULES_DRIFT: "nftables" or "IPVS". */
    bool repaired;     /**< All of them. */
    bool repairs;      /**< The agent was to repair them. */
};

/** Silent real servers of one forwarding method (../director/silence.h). */
struct ipvs_silent {
    size_t count;
    bool outage;     /**< A service has no other real servers that take clients. */
    char text[1024]; /**< The first of them. */
};

/** Routes that cannot be added or removed. */
struct ipvs_routes_observation {
    int error;           /**< An errno: of the worst route, or else of reading the tables. */
    size_t count;        /**< Routes that fail. */
    const char *address; /**< Of the worst one, as the next two. */
    uint32_t table;
    bool held;        /**< The kernel has it. */
    const char *path; /**< Of the director's namespace; NULL: the agent's own. */
};

/** The rules of a director in nftables. */
enum ipvs_rules {
    IPVS_RULES_IN_PLACE,
    IPVS_RULES_DIFFER,  /**< Another program has changed them, and the mode is report. */
    IPVS_RULES_MISSING, /**< They cannot be written. */
    IPVS_RULES_LEFT,    /**< Nobody needs them, and they cannot be removed. */
};

/** What a director depends on, beside IPVS. */
struct ipvs_surroundings {
    struct shortage_level levels[SHORTAGE_KINDS];
    bool alarmed[SHORTAGE_KINDS]; /**< The alarm of that shortage stands. */
};

/** The routing daemon of a director. */
struct ipvs_routing_observation {
    bool needed;         /**< For the offered routes, or for a member's readiness. */
    bool offers;         /**< The kernel has a route for it. */
    char state;          /**< As in proc_pid_stat(5); 0: there is no process. */
    const char *daemon;  /**< Its name; NULL if none is found or configured. */
    bool isolated;       /**< It says that no session is established. */
    size_t unexported;   /**< Routes that no neighbour gets. */
    const char *address; /**< Of one of them. */
};

/** An observation. */
struct ipvs_observation {
    enum ipvs_topic topic;
    const char *director;
    const char *virtual_server; /**< Only with the topic INTERFACE. */
    union {
        const struct ipvs_server_observation *server; /**< See ../judge.h. */
        const char *drain; /**< Who has drained the director, as a clause; or NULL. */
        struct {
            const char *down; /**< Why; NULL: it is up, or the backend's alarm says why. */
            size_t missing;   /**< Changes that the kernel does not take. */
        } status;
        struct ipvs_drift_observation drift;
        struct {
            const struct ipvs_silent *nat, *direct;
        } silence;
        const char *few_ports; /**< The real server that nat_ports.h has found, or NULL. */
        struct ipvs_routes_observation routes;
        struct {
            enum ipvs_rules state;
            const char *reason; /**< A clause. */
        } rules;
        int rules_error;              /**< The errno of reading them. */
        const char *absent_interface; /**< That bind-address names, or NULL. */
        struct ipvs_surroundings surroundings;
        struct ipvs_routing_observation routing;
    };
};

#endif
