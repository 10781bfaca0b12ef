/*
 * The judge of replicated volumes: whether a resource, with its peers, volumes and services, does
 * what is configured. Pure; any thread.
 */
#ifndef NORIA_VOLUME_JUDGE_H
#define NORIA_VOLUME_JUDGE_H

#include "agent/event/judgement.h"
#include "backends/volume/volume.h"

/** Planned work on a resource, as bits. Members send these values (agent/readiness/notes.h). */
enum volume_work {
    WORK_DOWN = 1,
    WORK_DISCONNECT = 2,
    WORK_PAUSE_SYNC = 4,
    WORK_RELEASE = 8,      /**< The first attempt to become secondary is under way. */
    WORK_MAINTENANCE = 16, /**< Not sent: the group also knows it of a member that is away. */
    WORK_AHEAD = 32,       /**< No work, but in the same note: policy_claims_newest(). */
    WORK_SEEKS_HEIR = 64,  /**< The node gives its role up, and another one is to take it. */
};

/** A peer that does planned work. */
struct volume_peer_work {
    const char *name;
    unsigned work; /**< Of enum volume_work. */
};

/** DRBD 9 has at most so many nodes in a resource. */
#define VOLUME_NODES_MAX 32

/** What is known of one resource. All is borrowed. */
struct volume_observation {
    const char *own;                      /**< The name of this node. */
    const char *path;                     /**< The resource's instance path. */
    const struct lyd_node *node;          /**< Its configuration. */
    const struct volume_runtime *runtime; /**< Its ledger is not read while it is busy. */
    bool known;                           /**< The kernel's state has been read. */
    const struct drbd_resource *resource; /**< That state; NULL: the resource is down. */
    enum standing_role wanted;            /**< The role that it is to have. */
    bool busy;                            /**< The agent is changing it. */
    unsigned age;       /**< Seconds since it came up or may connect again; UINT_MAX: unknown. */
    const char *mounts; /**< volume_mounts(), if it is primary and has a file system. */
    const char *tools_fault; /**< Why DRBD's programs do not work, or NULL. */
    int64_t now;             /**< Nanoseconds since 1970 UTC. */
    struct volume_peer_work peers[VOLUME_NODES_MAX]; /**< None outside a device group. */
    size_t peer_count;
};

/** The kinds of conditions. */
extern const struct condition_table volume_conditions;

/** The kinds that DRBD reports only once. Their alarms are the memory across a restart. */
extern const struct condition_kind *const volume_split_brain_kind, *const volume_refused_kind;

/** Judge one resource. */
void volume_judge(const struct volume_observation *seen, struct judgement *judgement);

#endif
