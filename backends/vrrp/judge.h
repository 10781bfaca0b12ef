/*
 * The VRRP judge, which derives conditions from an observation. It checks whether keepalived, each
 * instance, each sync group and each static address behave as configured.
 *
 * Pure functions. Any thread.
 */
#ifndef NORIA_VRRP_JUDGE_H
#define NORIA_VRRP_JUDGE_H

#include <ifaddrs.h>

#include "agent/datastore/lookup.h"
#include "agent/event/judgement.h"
#include "backends/vrrp/keepalived/states.h"

/** What a judgement is about. */
enum vrrp_topic {
    VRRP_TOPIC_ITEM,   /**< One instance or sync group. Its path is the judgement's scope. */
    VRRP_TOPIC_ENGINE, /**< keepalived and the static addresses; the scope is VRRP_TOP. */
};

/** The state of the keepalived process. */
enum vrrp_engine {
    VRRP_ENGINE_UNUSED,   /**< No instance is enabled, so keepalived need not run. */
    VRRP_ENGINE_STARTING, /**< keepalived is starting, or its start waits for the device group. */
    VRRP_ENGINE_DOWN,     /**< keepalived has exited, or cannot be started. */
    VRRP_ENGINE_SILENT,   /**< keepalived runs, but does not answer. */
    VRRP_ENGINE_RUNNING,
};

/** The input of one judgement. All pointers are borrowed. */
struct vrrp_observation {
    enum vrrp_engine engine;
    const struct ifaddrs *links; /**< The node's addresses, or NULL if they cannot be read. */
    unsigned startup_delay;      /**< Seconds for which keepalived is told to wait at its start. */

    /* These members are for VRRP_TOPIC_ENGINE. */
    struct entry_list statics; /**< The configured static addresses. */
    bool late;                 /**< keepalived's state dump or heartbeat is overdue. */

    /* These members are for VRRP_TOPIC_ITEM. */
    const struct lyd_node *node; /**< The configuration of the instance or group. */
    const struct vrrp_item *item;
    bool disabled; /**< The instance is disabled, or all members of the group are. */
    /** The fail-over order on the item or on a member of its sync group, or NULL. */
    const struct order *fail_over;
    bool successor_silent; /**< The node that took the addresses over is no longer heard. */
    /** The agent has not yet listened long enough to rule out a second master. */
    bool rivals_unknown;
};

/** The kinds of conditions. */
extern const struct condition_table vrrp_conditions;

/**
 * Find an instance's address in `links`. Return the entry if the address is on a link with
 * neighbours (neither loopback nor NOARP), and NULL otherwise. The result is borrowed.
 */
const struct ifaddrs *vrrp_find_on_shared_link(const struct ifaddrs *links,
                                               const struct lyd_node *address);

/** Judge keepalived itself or one item, depending on judgement->topic. */
void vrrp_judge(const struct vrrp_observation *seen, struct judgement *judgement);

#endif
