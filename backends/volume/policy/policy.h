/*
 * The rules for DRBD roles: which node may become primary, whose data are stale, and which node
 * gives way to which.
 *
 * All functions are pure. Those whose names end in _step also update a state struct, which starts
 * as all zeros. The caller runs them after each change of the facts, and once a second.
 */
#ifndef NORIA_VOLUME_POLICY_POLICY_H
#define NORIA_VOLUME_POLICY_POLICY_H

#include "backends/volume/policy/facts.h"

/** How well a node can serve a resource. */
enum volume_fitness {
    VOLUME_FIT,     /**< The node's own disks have the current data. */
    VOLUME_BORROWS, /**< The node needs a peer's disk. */
    VOLUME_UNFIT,   /**< The node lacks current data or quorum. */
};

/** Return how well this node can serve the resource. */
enum volume_fitness policy_fitness(const struct volume_facts *facts);

/** What keeps a node from becoming primary. */
enum volume_obstacle {
    OBSTACLE_NONE,
    OBSTACLE_MAINTENANCE,
    OBSTACLE_OTHER_PRIMARY, /**< Another member is primary, and DRBD is not connected to it. */
    OBSTACLE_NO_DATA,
    OBSTACLE_NO_QUORUM,
    OBSTACLE_STALE, /**< This node's data may be out of date. */
    /**
     * The node would serve from a peer's disk, without an operator's request or although another
     * member is ready.
     */
    OBSTACLE_HALF_COPY,
};

/** Return the first reason why this node may not become primary, or OBSTACLE_NONE. */
enum volume_obstacle policy_obstacle(const struct volume_facts *facts);

/** Promotion scores for a cluster manager. The values are those of ocf:linbit:drbd. */
enum volume_score {
    SCORE_NONE = 0,     /**< The node must not be primary. */
    SCORE_BORROWS = 10, /**< The node needs a peer's disk. */
    /** The node is a secondary with current data, but a peer is not replicating. */
    SCORE_APART = 1000,
    SCORE_FULL = 10000,
};

/**
 * Return this node's promotion score. A primary keeps its score during maintenance, until the
 * cluster moves the role.
 */
enum volume_score policy_score(const struct volume_facts *facts);

/**
 * Return whether this node has the only good copy of the data, judging by the last known state of
 * its peers.
 */
bool policy_is_last_copy(const struct volume_facts *facts);

/**
 * Return whether this node should tell the device group that it has the newest data, although it is
 * not primary.
 */
bool policy_claims_newest(const struct volume_facts *facts);

/**
 * Return whether this node is primary and no peer has current data, so that clients would lose data
 * if the VRRP address moved.
 */
bool policy_peer_is_behind(const struct volume_facts *facts);

/** Tracks the signs that another node is writing data that this node does not receive. */
struct bypass_state {
    uint64_t master_since;  /**< Since when another node has been VRRP master, or 0. */
    uint64_t primary_since; /**< Since when another member has been primary, or 0. */
};

/**
 * Detect that another node has written without this node. Return the reason why this node's data
 * are stale from now on, as a static string, or NULL if they are not.
 */
const char *policy_bypass_step(struct bypass_state *state, const struct volume_facts *facts);

/** Limits of the VRRP priority. A node with a limit never preempts a node that serves. */
enum volume_priority {
    PRIORITY_FULL,
    PRIORITY_UNFIT,
    PRIORITY_SECOND_CHOICE, /**< The node is disconnected from its peers, or diskless on purpose. */
    PRIORITY_AHEAD, /**< The node is disconnected from its peers, and has the newest data. */
};

/** How a resource steers the VRRP instance that it follows. */
struct address_state {
    enum volume_priority limit; /**< Result: the limit for the VRRP priority. */
    bool gives_way;             /**< Result: the instance stays out of the election. */
    bool waits;           /**< Result: do not promote now, because a better node may take over. */
    uint64_t unfit_since; /**< Since when the node has not been fit, or 0 if it is fit. */
    /**
     * The end of the last period in which the node offered the address to others, or 0 if there was
     * none.
     */
    uint64_t offer_ends;
    enum volume_fitness offered_as;
};

/** Update the fields limit, gives_way and waits of the state from the facts. */
void policy_address_step(struct address_state *state, const struct volume_facts *facts);

/**
 * The state of passing the primary role between members, for a resource without a VRRP instance.
 */
struct succession_state {
    bool leaves;     /**< Result: the node is to become secondary. */
    bool takes;      /**< Result: the node is to become primary. */
    bool seeks_heir; /**< Result: the node asks the other members to take the role. */
    /** The node gave up the role for maintenance, and no other node has had it since. */
    bool resumes;
    bool was_fit;         /**< The node has been fit at some time since it became primary. */
    uint64_t cause_since; /**< Since when the primary has had a reason to step down, or 0. */
    uint64_t heir_until;  /**< Until when the node asks for a successor, or 0. */
};

/** Update the fields leaves, takes and seeks_heir of the state from the facts. */
void policy_succession_step(struct succession_state *state, const struct volume_facts *facts);

#endif
