/*
 * Watches corosync's view of the cluster: nodes, members, links, votes and quorum.
 *
 * Calls into corosync's libraries block for as long as corosync hangs. So they are all made on a
 * dedicated thread, which waits for events and publishes each new state. The core thread never
 * waits for that thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_MEMBERSHIP_H
#define NORIA_CLUSTER_PACEMAKER_MEMBERSHIP_H

#include <uv.h>

#include "backends/cluster/model/state.h"

struct membership;

/**
 * Start watching corosync, which need not be running.
 * @param changed Called on the loop's thread when membership_take() has a new state.
 * @return A handle to close with membership_close(), or NULL if out of file descriptors.
 *     If the thread cannot be started, no state is ever reported.
 */
struct membership *membership_open(uv_loop_t *loop, void (*changed)(void *arg), void *arg);

/**
 * Return the latest cluster state, filled in with corosync's data only. Its `membership` field is
 * "stopped" if corosync is not running. It is "unknown", and `reason` is set, if corosync does not
 * reply. Call this on the event loop's thread.
 * @return A new reference, or NULL if nothing is known yet.
 */
struct cluster_state *membership_take(struct membership *membership);

/**
 * Stop watching. closed() is called later from the event loop. If the watching thread hangs, it is
 * abandoned.
 */
void membership_close(struct membership *membership, void (*closed)(void *arg), void *arg);

#endif
