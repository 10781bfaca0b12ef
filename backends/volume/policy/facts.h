/*
 * The facts about one DRBD resource from which its role is decided. They are a plain value. Any
 * thread.
 */
#ifndef NORIA_VOLUME_POLICY_FACTS_H
#define NORIA_VOLUME_POLICY_FACTS_H

#include "agent/readiness/readiness.h"
#include "agent/steering/standing.h"
#include "backends/volume/drbd/table.h"

/** The numbers of peers in various states, according to DRBD. */
struct peer_counts {
    size_t all, connected, replicating;
    size_t with_disks; /**< Peers that replicate and have a disk. */
    size_t current;    /**< Peers that replicate and whose disks are all UpToDate. */
    size_t lacking;    /**< Peers that replicate but lack the current data of some volume. */
    size_t refused;    /**< Peers that DRBD 9 has refused, and does not retry. */
    size_t primary;
};

/** What is known of a resource at one moment. */
struct volume_facts {
    uint64_t now; /**< The time in milliseconds on a monotonic clock; never 0. */

    /* These facts come from DRBD. They are all 0 while the resource is down. */
    bool up, primary;
    bool up_to_date;   /**< All disks that this node should have are UpToDate. */
    bool outdated;     /**< A disk is Outdated. */
    bool client;       /**< A volume is diskless on purpose. */
    bool reaches_all;  /**< Each volume has current data here or on a connected peer. */
    bool reaches_some; /**< At least one volume has current data here or on a connected peer. */
    bool quorum_lost;
    bool frozen; /**< Reads and writes wait for a quorum or for data. */
    struct peer_counts peers;

    /* These facts come from the configuration. */
    bool uses_quorum; /**< The resource has a quorum that lets only one partition write. */
    bool follows;     /**< The resource follows a VRRP instance. */
    bool clustered;   /**< A cluster manager decides the resource's role. */
    /** The resource has a VRRP instance, a cluster manager, a file system or a service. */
    bool managed;

    /* These facts are remembered by the agent; see struct volume_runtime. */
    bool met, ahead, last_copy;
    bool failing;   /**< The resource's services have failed repeatedly. */
    bool releasing; /**< A demotion is under way. */

    bool asked; /**< An operator calls the action primary. */

    /* These facts come from VRRP. */
    enum standing_role instance;
    bool master_elsewhere;
    uint64_t master_down_ms; /**< The time in which a backup replaces a dead master. */

    /* These facts come from the device group. They are all 0 outside a group. */
    struct service_peers members; /**< The other members' states of the resource. */
    /** The number of other members that are ready to take the VRRP instance. */
    unsigned address_takers;
    bool maintenance;
    /** Another member asks for a node to take over its role (succession_state.seeks_heir). */
    bool heir_sought;
    /** Another member claims to have the newest data (policy_claims_newest()). */
    bool member_ahead;
    uint64_t member_down_ms; /**< The time that the device group needs to drop a dead member. */
};

/**
 * Return the facts that come from DRBD, with all other fields 0.
 * @param resource NULL if the resource is down.
 */
struct volume_facts volume_facts_of(const struct drbd_resource *resource);

#endif
