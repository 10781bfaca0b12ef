/*
 * The facts about one DRBD resource from which the agent decides whether this node is primary. The
 * struct holds no pointers, so it can be copied freely. Any thread.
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
    size_t lacking; /**< Peers that replicate but lack the current data of at least one volume. */
    size_t refused; /**< Peers that DRBD 9 has refused to connect to, and does not retry. */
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
    /** DRBD has suspended I/O, because quorum is lost or no current data are accessible. */
    bool frozen;
    struct peer_counts peers;

    /* These facts come from the configuration. */
    /** The resource is configured with a quorum that lets only one network partition write. */
    bool uses_quorum;
    bool follows; /**< The resource's role follows a VRRP instance: the master is to be primary. */
    bool clustered; /**< A cluster manager decides the resource's role. */
    /** The resource has a VRRP instance, a cluster manager, a file system or a service. */
    bool managed;
    uint64_t peer_down_ms; /**< The longest time that DRBD needs to miss a dead peer. */

    /*
     * These facts are copies of the fields with the same names in struct volume_runtime, or are
     * derived from that struct.
     */
    bool met, ahead, last_copy;
    bool failing;   /**< The resource's services have failed repeatedly. */
    bool gave_up;   /**< See yield_state.gave_up. */
    bool works;     /**< The resource is primary, and its mounts and services are in order. */
    bool releasing; /**< A demotion is under way. */

    bool asked; /**< An operator has requested the promotion, with the action `primary`. */

    /* These facts come from VRRP. */
    enum standing_role instance;
    bool master_elsewhere;
    bool master_silent; /**< See STANDING_MASTER_SILENT. */
    bool preempts;
    uint64_t master_down_ms; /**< How long a VRRP backup takes to replace a dead master. */

    /* These facts come from the device group. They are all 0 outside a group. */
    /** How many other group members serve the resource, or are ready to serve it. */
    struct service_peers members;
    /** The number of other members that are ready to become master of the VRRP instance. */
    unsigned address_takers;
    unsigned other_masters; /**< The number of other members that are VRRP master. */
    /** Another member has given the resource up because its services failed (`yield_state`). */
    bool member_gave_up;
    bool maintenance;
    bool recalled; /**< Another member undoes its move, because the services have failed here. */
    /**
     * Another member wants to give up the primary role, and asks for a node to take it over (see
     * `succession_state.seeks_heir`).
     */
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
