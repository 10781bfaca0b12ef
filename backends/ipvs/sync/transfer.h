/*
 * A transfer sends the recorded connections to the other directors, on a thread of its own. While a
 * move is expected, it then reads the kernel's list in rounds, and sends the connections that are
 * new or have another state. The kernel's daemon holds those back for seconds.
 *
 * The functions belong to the core thread.
 */
#ifndef NORIA_IPVS_SYNC_TRANSFER_H
#define NORIA_IPVS_SYNC_TRANSFER_H

#include "agent/core/agent.h"
#include "backends/ipvs/kernel/cache.h"
#include "backends/ipvs/kernel/prefixes.h"
#include "backends/ipvs/sync/recorder.h"

/** The kernel lists a table of up to this size quickly. It is listed before it is sent. */
#define SYNC_SMALL_TABLE 20000

/** A transfer. The creator fills in the first eight fields, and may later change the two times. */
struct sync_transfer {
    struct agent *agent;
    struct ipvs_cache *cache; /**< Of the director "main". Borrowed. */
    /** The sorted virtual addresses whose connections are mere copies on this node. Owned. */
    struct ipvs_prefixes foreign;
    const struct sync_recorder *recorder; /**< Borrowed. */
    uint32_t listener;                    /**< The agent that is to confirm each batch, or 0. */
    uv_async_t *changed; /**< Is signalled when `complete` or `ended` has been set. Borrowed. */
    _Atomic int64_t repeat_until; /**< No later round begins after this milliseconds_now(). */
    _Atomic int64_t deadline;     /**< The transfer ends at this time. */

    atomic_bool complete; /**< All records have been sent once. */
    atomic_bool whole;    /**< They had no gap, and the listener has confirmed them. */
    atomic_bool ended;
    uv_thread_t thread;
};

/**
 * Start a transfer that was allocated with malloc(). The transfer logs its own failures.
 * @return Whether the transfer runs. Otherwise it has been freed.
 */
bool sync_transfer_start(struct sync_transfer *transfer);

/** Wait for the end of a transfer, and free it. */
void sync_transfer_finish(struct sync_transfer *transfer);

#endif
