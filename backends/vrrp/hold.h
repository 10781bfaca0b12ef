/*
 * The hold: an instance that is not ready has the lowest priority. So it preempts no master, and
 * still takes over from one that fails. Pure; any thread. Times are those of the loop's clock.
 */
#ifndef NORIA_VRRP_HOLD_H
#define NORIA_VRRP_HOLD_H

#include "agent/readiness/readiness.h"
#include "backends/vrrp/keepalived/states.h"

/** A hold outlasts the silence of the master's agent by this time, as that may only restart. */
#define VRRP_HOLD_GRACE_MS 30000

/** What a hold goes by, beside the item. */
struct vrrp_hold_facts {
    bool allowed; /**< readiness_allows(). */
    enum readiness readiness;
    struct service_peers peers;
    int priority; /**< As configured, as are the next four. */
    bool preempts;
    bool tracks; /**< track-readiness. */
    uint64_t preempt_ms, interval_ms;
    uint64_t learning_ms; /**< vrrp_sync_learning_ms(). */
    uint64_t now;
};

/** Bring item->hold up to date. @return Whether it may change by time alone. */
bool vrrp_hold_update(struct vrrp_item *item, const struct vrrp_hold_facts *facts);

#endif
