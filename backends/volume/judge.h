/*
 * The volume judge turns observations into conditions: it checks that a DRBD resource, with its
 * peers, volumes and services, matches the configuration. The functions are pure. Any thread.
 */
#ifndef NORIA_VOLUME_JUDGE_H
#define NORIA_VOLUME_JUDGE_H

#include "agent/event/judgement.h"
#include "backends/volume/volume.h"

/**
 * Bit flags for planned work on a resource. Members send these values to each other
 * (agent/readiness/notes.h).
 */
enum volume_work {
    WORK_DOWN = 1,
    WORK_DISCONNECT = 2,
    WORK_PAUSE_SYNC = 4,
    WORK_RELEASE = 8, /**< The first attempt to become secondary is under way. */
    /**
     * The member is in maintenance. This bit is not sent, because the device group knows it even of
     * an absent member.
     */
    WORK_MAINTENANCE = 16,
    /**
     * Not planned work, but sent along with it: the node claims the newest data
     * (policy_claims_newest()).
     */
    WORK_AHEAD = 32,
    WORK_SEEKS_HEIR = 64, /**< The node gives up its role, and another node should take it. */
};

/** A peer that does planned work. */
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
    /** The judge does not read runtime->ledger while busy is set. */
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
    int64_t now;             /**< Nanoseconds since 1970 UTC. */
    /** The peers with planned work. Empty outside a device group. */
    struct volume_peer_work peers[VOLUME_NODES_MAX];
    size_t peer_count;
};

/** The kinds of conditions that the volume backend reports. */
extern const struct condition_table volume_conditions;

/**
 * The two conditions that DRBD reports only once. After a restart, the agent recovers them from
 * their active alarms.
 */
extern const struct condition_kind *const volume_split_brain_kind, *const volume_refused_kind;

/** Judge one resource. */
void volume_judge(const struct volume_observation *seen, struct judgement *judgement);

#endif
