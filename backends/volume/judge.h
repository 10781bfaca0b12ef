/*
 * The judge of replicated volumes: whether a resource, with its peers, volumes and services, does
 * what is configured. Pure; any thread.
 */
#ifndef NORIA_VOLUME_JUDGE_H
#define NORIA_VOLUME_JUDGE_H

#include "agent/event/judgement.h"
#include "backends/volume/volume.h"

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
};

/** The kinds of conditions. */
extern const struct condition_table volume_conditions;

/** The kinds that DRBD reports only once. Their alarms are the memory across a restart. */
extern const struct condition_kind *const volume_split_brain_kind, *const volume_refused_kind;

/** Judge one resource. */
void volume_judge(const struct volume_observation *seen, struct judgement *judgement);

#endif
