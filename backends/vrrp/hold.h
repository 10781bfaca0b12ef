/*
 * Decide whether to hold an instance, which means to give it the lowest priority while it is not
 * ready. A held instance preempts no master, but still takes over from a master that fails.
 *
 * Pure functions. Any thread. Times are on the event loop's clock.
 */
#ifndef NORIA_VRRP_HOLD_H
#define NORIA_VRRP_HOLD_H

#include "agent/readiness/readiness.h"
#include "backends/vrrp/keepalived/states.h"

/**
 * A hold lasts this much longer when the master's agent falls silent, because that agent may only
 * be restarting.
 */
#define VRRP_HOLD_GRACE_MS 30000

/** The inputs of vrrp_hold_update(), apart from the item itself. */
struct vrrp_hold_facts {
    bool allowed; /**< The result of readiness_allows(). */
    enum readiness readiness;
    struct service_peers peers;
    int priority; /**< The configured priority. The next four members are configuration, too. */
    bool preempts;
    bool tracks; /**< The setting track-readiness. */
    uint64_t preempt_ms, interval_ms;
    /** How long a backup needs to learn the master's connections, from vrrp_sync_learning_ms(). */
    uint64_t learning_ms;
    uint64_t now;
};

/** Update item->hold. @return Whether the hold may change merely because time passes. */
bool vrrp_hold_update(struct vrrp_item *item, const struct vrrp_hold_facts *facts);

#endif
