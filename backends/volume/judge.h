/*
 * Checks that a DRBD resource, with its peers, volumes and services, matches the configuration, and
 * reports each deviation as a condition, such as a fault. The functions are pure. Any thread.
 */
#ifndef NORIA_VOLUME_JUDGE_H
#define NORIA_VOLUME_JUDGE_H

#include "agent/readiness/outage.h"
#include "backends/volume/volume.h"

/**
 * Bit flags for intentional interruptions of a resource ("planned work"), such as an operator's
 * disconnect. The members of a device group send these values to each other
 * (agent/readiness/notes.h).
 */
enum volume_work {
    WORK_DOWN = 1,
    WORK_DISCONNECT = 2,
    WORK_PAUSE_SYNC = 4,
    WORK_RELEASE = 8, /**< The first attempt to become secondary is under way. */
    /**
     * The member is in maintenance. This bit is not sent, because the device group already knows
     * who is in maintenance, even if that member is absent.
     */
    WORK_MAINTENANCE = 16,
    /**
     * The node claims to have the newest data (policy_claims_newest()). This is not an
     * interruption, but is sent in the same bit mask.
     */
    WORK_AHEAD = 32,
    WORK_SEEKS_HEIR = 64, /**< The node gives up its role, and another node should take it. */
    WORK_GAVE_UP = 128,   /**< See yield_state.gave_up. */
    WORK_STARTS = 256,    /**< The node is primary, and has yet to start a service. */
    WORK_RETRIES = 512,   /**< A demotion has failed, and gets a further try. */
    WORK_STUCK = 1024,    /**< Its last try has failed, too. */
};

/**
 * A peer on which the resource is intentionally interrupted, for example by an operator's
 * disconnect.
 */
struct volume_peer_work {
    const char *name;
    unsigned work; /**< A bit mask of enum volume_work. */
};

/** The maximum number of nodes in a resource of DRBD 9. */
#define VOLUME_NODES_MAX 32

/** The observed state of one resource. All pointers are borrowed. */
struct volume_observation {
    const char *own;             /**< The name of this node. */
    const char *path;            /**< The resource's instance path. */
    const struct lyd_node *node; /**< The resource's configuration. */
    /** The agent's own state of the resource. runtime->ledger is not read while `busy` is set. */
    const struct volume_runtime *runtime;
    bool known; /**< The kernel's state has been read. */
    /** The state in the kernel, or NULL if the resource is down. */
    const struct drbd_resource *resource;
    enum standing_role wanted; /**< The role that the resource should have. */
    bool busy;                 /**< The agent is changing the resource. */
    /**
     * The seconds since the resource came up or was allowed to connect again, or UINT_MAX if
     * unknown.
     */
    unsigned age;
    /** The result of volume_mounts(). Set only if the resource is primary and has a file system. */
    const char *mounts;
    const char *tools_fault; /**< Why DRBD's programs do not work, or NULL. */
    enum standing_takeover
        takeover;                 /**< Whether a cluster manager could give this node the role. */
    bool maintenance;             /**< This node is in maintenance. */
    struct service_peers members; /**< The other members of the device group. */
    /** A node has yielded because its services failed, and they are not known to work again. */
    bool recovering;
    bool starting; /**< This node is primary, and has yet to start a service. */
    int64_t now;   /**< Nanoseconds since 1970 UTC. */
    /**
     * The peers that report an intentional interruption (enum volume_work). Empty outside a device
     * group.
     */
    struct volume_peer_work peers[VOLUME_NODES_MAX];
    size_t peer_count;
};

/** The kinds of conditions that the volume backend reports. */
extern const struct condition_table volume_conditions;

/**
 * The condition kinds for a split brain and for a refused peer. DRBD reports each of these only
 * once, so after a restart the agent recovers them from their active alarms.
 */
extern const struct condition_kind *const volume_split_brain_kind, *const volume_refused_kind;

/** Check one DRBD resource, and add its faults and other conditions to `judgement`. */
void volume_judge(const struct volume_observation *seen, struct judgement *judgement);

/** The part of volume_judge() that says what stands in the way of a takeover. */
void volume_judge_takeover(const struct volume_observation *seen, struct judgement *judgement);

/** Return whether the resource serves on some node, as a mask of enum sight. */
unsigned volume_judge_sight(const struct volume_observation *seen);

#endif
