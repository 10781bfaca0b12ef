/*
 * The facts about one resource from which its role is decided. A plain value; any thread.
 */
#ifndef NORIA_VOLUME_POLICY_FACTS_H
#define NORIA_VOLUME_POLICY_FACTS_H

#include "agent/readiness/readiness.h"
#include "agent/steering/standing.h"
#include "backends/volume/drbd/table.h"

/** What DRBD says of the peers, as numbers of peers. */
struct peer_counts {
    size_t all, connected, replicating;
    size_t with_disks; /**< They replicate, and have a disk. */
    size_t current;    /**< All their disks are UpToDate. */
    size_t lacking;    /**< They replicate, and lack the current data of some volume. */
    size_t refused;    /**< DRBD 9 has refused them, and does not try again. */
    size_t primary;
};

/** What is known of a resource at one moment. */
struct volume_facts {
    uint64_t now; /**< Milliseconds of a steady clock; never 0. */

    /* From DRBD. All are 0 while the resource is down. */
    bool up, primary;
    bool up_to_date;   /**< All disks that this node is to have are UpToDate. */
    bool outdated;     /**< A disk is Outdated. */
    bool client;       /**< A volume is diskless on purpose. */
    bool reaches_all;  /**< Each volume has current data here or on a connected peer. */
    bool reaches_some; /**< One volume at least has. */
    bool quorum_lost;
    bool frozen; /**< Reads and writes wait for a quorum or for data. */
    struct peer_counts peers;

    /* From the configuration. */
    bool uses_quorum; /**< Its quorum lets only one partition write. */
    bool follows;     /**< It has a VRRP instance. */
    bool clustered;   /**< It has a cluster manager. */
    bool managed;     /**< It has one of those two, a file system or a service. */

    /* From the agent's memory (struct volume_runtime). */
    bool met, ahead, last_copy;
    bool failing;   /**< Its services have failed repeatedly. */
    bool releasing; /**< A demotion is under way. */

    bool asked; /**< An operator calls the action primary. */

    /* From VRRP. */
    enum standing_role instance;
    bool master_elsewhere;
    uint64_t master_down_ms; /**< The time in which a backup replaces a dead master. */

    /* From the device group. All are 0 outside a group. */
    struct service_peers members; /**< The other members' states of the resource. */
    unsigned address_takers;      /**< The other members that are ready for the instance. */
    bool maintenance;
    bool heir_sought;        /**< Another member reports seeks_heir of its succession_state. */
    bool member_ahead;       /**< Another member reports policy_claims_newest(). */
    uint64_t member_down_ms; /**< The time in which the ring drops a dead member. */
};

/** The facts that DRBD gives; all others are 0. @param resource NULL: it is down. */
struct volume_facts volume_facts_of(const struct drbd_resource *resource);

#endif
