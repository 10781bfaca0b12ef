/*
 * The judge of VRRP: whether keepalived, each instance, each sync group and each static address do
 * what is configured. Pure; any thread.
 */
#ifndef NORIA_VRRP_JUDGE_H
#define NORIA_VRRP_JUDGE_H

#include <ifaddrs.h>

#include "agent/datastore/lookup.h"
#include "agent/event/judgement.h"
#include "backends/vrrp/keepalived/states.h"

/** The topics of judgements. */
enum vrrp_topic {
    VRRP_TOPIC_ITEM,   /**< One instance or sync group, which is the scope. */
    VRRP_TOPIC_ENGINE, /**< keepalived and the static addresses; the scope is VRRP_TOP. */
};

/** What keepalived's process does. */
enum vrrp_engine {
    VRRP_ENGINE_UNUSED,   /**< No instance is enabled, so it need not run. */
    VRRP_ENGINE_STARTING, /**< Its start is under way, or waits for the device group. */
    VRRP_ENGINE_DOWN,     /**< It has ended, or cannot be started. */
    VRRP_ENGINE_SILENT,   /**< It runs, and does not answer. */
    VRRP_ENGINE_RUNNING,
};

/** What is known for one judgement. All is borrowed. */
struct vrrp_observation {
    enum vrrp_engine engine;
    const struct ifaddrs *links; /**< The node's addresses; NULL: they cannot be read. */
    unsigned startup_delay;      /**< Seconds for which keepalived is told to wait at its start. */

    /* Of VRRP_TOPIC_ENGINE: */
    struct entry_list statics; /**< The configured static addresses. */
    bool late;                 /**< An account or a heartbeat is overdue. */

    /* Of VRRP_TOPIC_ITEM: */
    const struct lyd_node *node; /**< Its configuration. */
    const struct vrrp_item *item;
    bool disabled;                 /**< The instance is, or all members of the group are. */
    const struct order *fail_over; /**< On it, or on a member of its sync group; or NULL. */
    bool successor_silent;         /**< The node that took the addresses over is heard no more. */
    bool rivals_unknown;           /**< The agent has not listened for other masters for long. */
};

/** The kinds of conditions. */
extern const struct condition_table vrrp_conditions;

/** Where the node has an instance's address on a link with neighbours; or NULL. Borrowed. */
const struct ifaddrs *vrrp_find_on_shared_link(const struct ifaddrs *links,
                                               const struct lyd_node *address);

/** Judge what the judgement's topic names. */
void vrrp_judge(const struct vrrp_observation *seen, struct judgement *judgement);

#endif
