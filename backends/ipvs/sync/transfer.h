/*
 * A transfer sends the kernel's connections to the other directors, on a thread of its own. Its
 * first round sends the whole table. While a move is expected, further rounds send the connections
 * that are new or have another state, because the kernel's daemon holds those back for seconds.
 *
 * The functions belong to the core thread.
 */
#ifndef NORIA_IPVS_SYNC_TRANSFER_H
#define NORIA_IPVS_SYNC_TRANSFER_H

#include "agent/core/agent.h"
#include "backends/ipvs/kernel/cache.h"
#include "backends/ipvs/kernel/prefixes.h"
#include "backends/ipvs/sync/channel.h"

/** A transfer. The creator fills in the first six fields, and may later change the two times. */
struct sync_transfer {
    struct agent *agent;
    struct ipvs_cache *cache; /**< Of the director "main". Borrowed. */
    /** The sorted virtual addresses whose connections are mere copies on this node. Owned. */
    struct ipvs_prefixes foreign;
    uv_async_t *changed; /**< Is signalled when `complete` or `ended` has been set. Borrowed. */
    _Atomic int64_t repeat_until; /**< No later round begins after this milliseconds_now(). */
    _Atomic int64_t deadline;     /**< Even the first round ends at this time. */

    atomic_bool complete; /**< The whole table has been sent once. */
    atomic_bool ended;
    struct sync_channel channel; /**< With a descriptor of its own. */
    uv_thread_t thread;
};

/**
 * Start a transfer that was allocated with malloc(). The transfer logs its own failures.
 * @return Whether the transfer runs. Otherwise it has been freed.
 */
bool sync_transfer_start(struct sync_transfer *transfer, const struct sync_channel *channel);

/** Wait for the end of a transfer, and free it. */
void sync_transfer_finish(struct sync_transfer *transfer);

#endif
