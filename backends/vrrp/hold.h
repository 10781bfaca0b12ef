/*
 * Decides whether to hold a VRRP instance, which means to give it the lowest priority while this
 * node is not ready to serve, has heard no peer, or has met no member of its group. A held instance
 * preempts no master, but still takes over from a master that fails.
 *
 * Pure functions. Any thread. Times are on the event loop's clock.
 */
#ifndef NORIA_VRRP_HOLD_H
#define NORIA_VRRP_HOLD_H

#include "agent/readiness/readiness.h"
#include "agent/steering/connection_table.h"
#include "backends/vrrp/keepalived/states.h"

/**
 * An instance keeps its lowest priority (its hold) for this much longer when the agent on the
 * master stops reporting, because that agent may only be restarting.
 */
#define VRRP_HOLD_GRACE_MS 30000

/** The facts from which vrrp_hold_update() decides whether an instance gets the lowest priority. */
struct vrrp_hold_facts {
    bool allowed; /**< Whether this node is allowed to serve the instance (readiness_allows()). */
    enum readiness readiness;
    struct service_peers peers;
    int priority; /**< The configured priority. The next four fields are configuration, too. */
    bool preempts;
    bool tracks; /**< The setting track-readiness. */
    uint64_t preempt_ms, interval_ms;
    /**
     * How long a backup listens to a master that does not answer the request for its IPVS
     * connection table, from vrrp_sync_learning_ms().
     */
    uint64_t learning_ms;
    enum connection_table_progress table; /**< What has come of that request. */
    bool has_standby; /**< Another director is a backup, since it asks for the table. */
    bool has_volume;  /**< A volume's data decide about the priority of an isolated instance. */
    bool link_works;  /**< Some neighbour has been heard on the instance's interface. */
    uint64_t now;
};

/**
 * Decide whether an instance is held at the lowest priority, and update `item->hold`.
 * @return Whether the decision may change merely because time passes.
 */
bool vrrp_hold_update(struct vrrp_item *item, const struct vrrp_hold_facts *facts);

/**
 * Mark an instance as still having to receive the master's IPVS connections. Call it when the
 * instance is about to join the election.
 */
void vrrp_hold_begin_learning(struct vrrp_item *item);

#endif
