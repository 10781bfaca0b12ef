/*
 * The recorder's thread reads all that the sync daemons send and receive, and keeps the records up
 * to date. It confirms the batches of another agent's transfer, and passes the other notes on. It
 * also notices when the backup daemon has missed datagrams.
 *
 * The functions belong to the core thread.
 */
#ifndef NORIA_IPVS_SYNC_RECORDER_H
#define NORIA_IPVS_SYNC_RECORDER_H

#include <stdatomic.h>
#include <uv.h>

#include "backends/ipvs/sync/channel.h"
#include "backends/ipvs/sync/tap.h"

/** A recorder owns its descriptors, its records and its thread. */
struct sync_recorder {
    struct sync_channel channel;
    struct sync_records *records;
    /** Non-blocking pipes of struct sync_note: for the exchange, and for the running transfer. */
    int notes[2], receipts[2];
    atomic_bool receives;    /**< The node's backup daemon is to run. The exchange sets this. */
    atomic_bool sends;       /**< The same for the master daemon. */
    _Atomic uint32_t period; /**< For sync_records_age_gaps(). The exchange sets this. */
    atomic_bool has_lost;    /**< The backup daemon has missed datagrams. The exchange resets it. */
    _Atomic int64_t heard_at; /**< When a master was last heard, by milliseconds_now(). */
    struct sync_tap tap;
    unsigned interface;
    int stop; /**< An eventfd that ends the thread. */
    uv_thread_t thread;
};

/**
 * Open the channel and the records, and start the thread.
 * @param interface The index of the daemon's interface.
 * @return To be ended with sync_recorder_end(), or NULL with errno set.
 */
struct sync_recorder *sync_recorder_begin(const struct ipvs_daemon *daemon, unsigned interface,
                                          const char *run_dir);

/** Free a recorder. The records and the tap stay for the next agent. */
void sync_recorder_end(struct sync_recorder *recorder);

/** Remove what an ended recorder has left for the next agent. */
void sync_recorder_remove(const char *run_dir);

#endif
