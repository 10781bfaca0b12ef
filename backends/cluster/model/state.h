/*
 * The state of a cluster, in the words that all engines share.
 *
 * An engine makes a new state whenever something has changed, fills it, and hands it over; from
 * then on it is immutable and counted by reference, so that readers on any thread take it as it is.
 * All its texts and arrays belong to it.
 */
#ifndef NORIA_CLUSTER_MODEL_STATE_H
#define NORIA_CLUSTER_MODEL_STATE_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/** Yes, no, or not reported. */
enum cluster_truth { CLUSTER_UNTOLD = 0, CLUSTER_NO, CLUSTER_YES };

/** State of a part of an engine on this node: type service-state of noria-cluster. */
enum cluster_service {
    CLUSTER_SERVICE_UNKNOWN = 0,
    CLUSTER_SERVICE_STOPPED,
    CLUSTER_SERVICE_STARTING,
    CLUSTER_SERVICE_RUNNING,
};

/** Type node-state of noria-cluster. */
enum cluster_node_state {
    CLUSTER_NODE_UNKNOWN = 0,
    CLUSTER_NODE_OFFLINE,
    CLUSTER_NODE_PENDING,
    CLUSTER_NODE_ONLINE,
    CLUSTER_NODE_STANDBY,
    CLUSTER_NODE_MAINTENANCE,
    CLUSTER_NODE_UNCLEAN,
};

/** Type resource-state of noria-cluster, in an order in which more is done. */
enum cluster_resource_state {
    CLUSTER_RESOURCE_UNKNOWN = 0,
    CLUSTER_RESOURCE_STOPPED,
    CLUSTER_RESOURCE_STARTING,
    CLUSTER_RESOURCE_STARTED,
    CLUSTER_RESOURCE_UNPROMOTED,
    CLUSTER_RESOURCE_PROMOTED,
    CLUSTER_RESOURCE_CHANGING,
    CLUSTER_RESOURCE_STOPPING,
};

/** A link from this node to another one. */
struct cluster_link {
    unsigned number;
    const char *address; /**< Of the other node; or NULL. */
    bool connected;
    uint32_t mtu; /**< Octets; 0: not reported. */
};

/** A node. */
struct cluster_node {
    const char *name;
    uint32_t id; /**< 0: it has none. */
    bool local;
    enum cluster_truth member;
    enum cluster_node_state state;
    bool planned;       /**< It is offline as it was stopped, not as it failed. */
    bool fenced;        /**< It is offline as it was fenced. */
    bool leaving;       /**< It is shutting down. */
    const char *unfit;  /**< The fault for which it takes no resources, or NULL. Static. */
    bool remote;        /**< It runs resources without being a member. */
    bool managed;       /**< The resource manager knows it. */
    uint32_t votes;     /**< 0: not told. */
    uint32_t resources; /**< That run there. */
    struct cluster_link *links;
    size_t link_count, link_room;
};

/** A resource on a node. */
struct cluster_place {
    const char *node;
    enum cluster_resource_state state;
    uint32_t fail_count;
    const char *last_failure; /**< YANG's date-and-time; or NULL. */
};

/** A resource that is no container of others. */
struct cluster_resource {
    const char *name, *agent;
    uint32_t number;       /**< Its row in MIBs. The backend's to give, not the engine's. */
    const char *member_of; /**< Group, clone or bundle; or NULL. */
    enum cluster_resource_state state;
    bool disabled, managed, failed, blocked, orphaned;
    bool demoted;       /**< It is to have no primary. */
    bool twice;         /**< One instance runs on several nodes. */
    uint32_t instances; /**< How many the resource manager may run; 0: not told. */
    struct cluster_place *places;
    size_t place_count, place_room;
};

/** An operation that has failed. */
struct cluster_failure {
    uint32_t code; /**< Exit status of the resource's agent. */
    const char *operation, *node;
    const char *result, *reason; /**< Or NULL. */
    const char *time;            /**< YANG's date-and-time; or NULL. */
};

/** A location constraint that keeps a resource, a group or a clone off a node. */
struct cluster_ban {
    const char *resource, *node;
    bool primary_only; /**< The resource may run there, but not as the primary. */
    bool ordered;      /**< It is an operator's ban or move. */
};

/** An act of fencing. All but the target may be NULL. */
struct cluster_fencing {
    const char *target, *action, *client, *origin, *delegate, *result, *reason, *time;
};

/** The state of a cluster. */
struct cluster_state {
    atomic_uint refs;
    const char *engine; /**< As the type engine names it; NULL: there is none. */
    const char *name;
    enum cluster_service membership, manager;
    const char *reason;  /**< Why one of them is unknown, or NULL. */
    const char *differ;  /**< Names of files that differ between the nodes, or NULL. */
    int64_t last_change; /**< Nanoseconds since 1970 UTC. */
    enum cluster_truth quorate;
    uint32_t votes_expected, votes_total, votes_needed; /**< 0: not told. */
    const char *quorum_device;                          /**< Or NULL. */
    const char *device_state; /**< As quorum-device-state has it, a static string; NULL: none. */
    const char *coordinator;  /**< Or NULL. */
    enum cluster_truth maintenance, fencing;
    bool stops_all; /**< All resources are to be stopped. */
    bool opt_in;    /**< Resources run only where a constraint allows it. */
    struct cluster_ban *bans;
    size_t ban_count, ban_room;
    struct cluster_node *nodes;
    size_t node_count, node_room;
    struct cluster_resource *resources;
    size_t resource_count, resource_room;
    struct cluster_failure *failures;
    size_t failure_count, failure_room;
    struct cluster_fencing *fencings; /**< The newest first. */
    size_t fencing_count, fencing_room;
    struct cluster_texts *texts; /**< Where the texts are. */
};

/** An empty state, with one reference. @return NULL for want of memory. */
struct cluster_state *cluster_state_new(void);

/** A new state with the nodes, links and votes of another one. @return NULL for want of memory. */
struct cluster_state *cluster_state_copy_membership(const struct cluster_state *from);

/** One more reference. @return The state. */
struct cluster_state *cluster_state_ref(struct cluster_state *state);

/** Give a reference back; NULL is legal. */
void cluster_state_unref(struct cluster_state *state);

/** A copy of a text that belongs to the state; NULL for none, an empty one, or want of memory. */
const char *cluster_text(struct cluster_state *state, const char *text);

/*
 * Each of these finds what has the name, and adds it if there is none of it. The texts are copied.
 * What is returned is valid until the next one is added; NULL for want of memory or of a name.
 */
struct cluster_node *cluster_node(struct cluster_state *state, const char *name);
struct cluster_resource *cluster_resource(struct cluster_state *state, const char *name);
struct cluster_place *cluster_place(struct cluster_state *state, struct cluster_resource *resource,
                                    const char *node);
struct cluster_link *cluster_link(struct cluster_node *node, unsigned number);

/** Add one, zeroed. @return NULL for want of memory. */
struct cluster_failure *cluster_failure_add(struct cluster_state *state);
struct cluster_ban *cluster_ban_add(struct cluster_state *state);
struct cluster_fencing *cluster_fencing_add(struct cluster_state *state);

/* Find an element, or NULL. The state may be NULL. */
const struct cluster_node *cluster_node_find(const struct cluster_state *state, const char *name);
const struct cluster_node *cluster_node_by_id(const struct cluster_state *state, uint32_t id);
const struct cluster_resource *cluster_resource_find(const struct cluster_state *state,
                                                     const char *name);
const struct cluster_place *cluster_place_find(const struct cluster_resource *resource,
                                               const char *node);

/* The names in the YANG module. Static strings. */
const char *cluster_service_name(enum cluster_service state);
const char *cluster_node_state_name(enum cluster_node_state state);
const char *cluster_resource_state_name(enum cluster_resource_state state);

#endif
