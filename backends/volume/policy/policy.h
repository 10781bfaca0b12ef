/*
 * The rules for roles: who may become primary, whose data are stale, and who gives way to whom.
 *
 * All functions are pure. Those that end in _step also update a state, which begins as all zeros.
 * Their caller runs them after each change of the facts, and once a second.
 */
#ifndef NORIA_VOLUME_POLICY_POLICY_H
#define NORIA_VOLUME_POLICY_POLICY_H

#include "backends/volume/policy/facts.h"

/** How well a node can serve a resource. */
enum volume_fitness {
    VOLUME_FIT,     /**< Its own disks have the current data. */
    VOLUME_BORROWS, /**< It needs a peer's disk. */
    VOLUME_UNFIT,   /**< It lacks current data or quorum. */
};

/** This node's fitness. */
enum volume_fitness policy_fitness(const struct volume_facts *facts);

/** What keeps a node from becoming primary. */
enum volume_obstacle {
    OBSTACLE_NONE,
    OBSTACLE_MAINTENANCE,
    OBSTACLE_OTHER_PRIMARY, /**< A member is primary, and DRBD does not reach it. */
    OBSTACLE_NO_DATA,
    OBSTACLE_NO_QUORUM,
    OBSTACLE_STALE,     /**< The data may be behind. */
    OBSTACLE_HALF_COPY, /**< The node would use a peer's disk unasked, or beside a ready member. */
};

/** The first obstacle. */
enum volume_obstacle policy_obstacle(const struct volume_facts *facts);

/** Promotion scores for a cluster manager. The values are those of ocf:linbit:drbd. */
enum volume_score {
    SCORE_NONE = 0,     /**< The node must not be primary. */
    SCORE_BORROWS = 10, /**< It needs a peer's disk. */
    SCORE_APART = 1000, /**< It is a current secondary that misses a peer. */
    SCORE_FULL = 10000,
};

/** This node's score. A primary keeps its score in maintenance, until the cluster moves it. */
enum volume_score policy_score(const struct volume_facts *facts);

/** Whether this node has the only good copy, as far as it has last seen its peers. */
bool policy_is_last_copy(const struct volume_facts *facts);

/** Whether this node tells the group that it has the newest data, though it is not primary. */
bool policy_claims_newest(const struct volume_facts *facts);

/** Whether the data would be lost to the clients if the address left this node. */
bool policy_peer_is_behind(const struct volume_facts *facts);

/** The signs that another node writes without this one. */
struct bypass_state {
    uint64_t master_since;  /**< Since when another node is VRRP master; 0: not. */
    uint64_t primary_since; /**< Since when another member is primary; 0: not. */
};

/** @return Why this node's data are stale from now on, as a static clause; or NULL. */
const char *policy_bypass_step(struct bypass_state *state, const struct volume_facts *facts);

/** Limits of the VRRP priority. A node with a limit never preempts a node that serves. */
enum volume_priority {
    PRIORITY_FULL,
    PRIORITY_UNFIT,
    PRIORITY_SECOND_CHOICE, /**< It is apart from its peers, or diskless on purpose. */
    PRIORITY_AHEAD,         /**< It is apart from its peers, and has the newest data. */
};

/** How a resource steers the VRRP instance that it follows. */
struct address_state {
    enum volume_priority limit; /**< Result: the highest priority. */
    bool gives_way;             /**< Result: the instance stays out of the election. */
    bool waits;                 /**< Result: no promotion now, as a better node may take over. */
    uint64_t unfit_since;       /**< Since when the node is not fit; 0: it is fit. */
    uint64_t offer_ends;        /**< The end of the last offer of the address; 0: none was made. */
    enum volume_fitness offered_as;
};

/** Decide the results in the state. */
void policy_address_step(struct address_state *state, const struct volume_facts *facts);

/** How the role of a resource without an instance passes between members. */
struct succession_state {
    bool leaves;          /**< Result: the node is to become secondary. */
    bool takes;           /**< Result: the node is to become primary. */
    bool seeks_heir;      /**< Result: the node asks the other members to take the role. */
    bool resumes;         /**< A maintenance took the role, and no other node has had it since. */
    bool was_fit;         /**< The node has been fit as primary. */
    uint64_t cause_since; /**< Since when the primary has a cause to leave; 0: not. */
    uint64_t heir_until;  /**< Until when it seeks an heir; 0: not. */
};

/** Decide the results in the state. */
void policy_succession_step(struct succession_state *state, const struct volume_facts *facts);

#endif
