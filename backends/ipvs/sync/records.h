/*
 * The agent's copy of the kernel's connection table: the last known entry of each connection. The
 * records are in a file of the run directory, so they outlast the agent.
 *
 * The records have a gap when they may lack connections. An epoch is a number that orders events:
 * all that happens after sync_records_begin_epoch() is "since" that epoch. Any thread.
 */
#ifndef NORIA_IPVS_SYNC_RECORDS_H
#define NORIA_IPVS_SYNC_RECORDS_H

#include "backends/ipvs/sync/wire.h"

/** The name of the file. */
#define SYNC_RECORDS_FILE "connections"

struct sync_records;

/** Where an entry comes from. */
enum sync_source {
    SYNC_FROM_DAEMON, /**< A sync daemon has reported a packet. */
    SYNC_FROM_TABLE,  /**< The entry is from the kernel's list, or from another agent's transfer. */
};

/**
 * Open the records in a directory. A file of another format is emptied. New records have a gap.
 * @return To be closed with sync_records_close(), or NULL with errno set.
 */
struct sync_records *sync_records_open(const char *directory);

/** Close the records. Their file stays. */
void sync_records_close(struct sync_records *records);

/**
 * Record an entry. If room is short, closed connections give way to the others. If there is still
 * none, the records get a gap. Both are logged.
 * @return Whether the connection is new, or has another state or real server.
 */
bool sync_records_put(struct sync_records *records, const struct sync_entry *entry,
                      enum sync_source source);

/** Record the entries of a datagram. If it cannot be read whole, the records get a gap. */
void sync_records_put_datagram(struct sync_records *records, const uint8_t *datagram, size_t size,
                               enum sync_source source);

/** Drop the records for which a function returns true. Return whether there were any. */
bool sync_records_drop(struct sync_records *records,
                       bool (*is_gone)(const struct sync_entry *entry, const void *arg),
                       const void *arg);

/** Keep each record in its place, or end that. One thread at a time. */
void sync_records_pin(struct sync_records *records, bool pinned);

/**
 * Copy up to `room` entries, with their remaining time-outs. While the records are pinned, a series
 * of calls returns each connection that exists all the time.
 * @param[in,out] cursor 0 for the first call.
 * @return The number of entries, which is 0 at the end.
 */
size_t sync_records_read(struct sync_records *records, size_t *cursor, struct sync_entry *entries,
                         size_t room);

/** Return the number of records. */
size_t sync_records_count(struct sync_records *records);

/** Begin an epoch, and return it. */
uint32_t sync_records_begin_epoch(struct sync_records *records);

/**
 * Free the expired records, and those that have not been put since an epoch, which may be 0. If
 * they have filled half of the file, it shrinks.
 */
void sync_records_sweep(struct sync_records *records, uint32_t epoch);

/**
 * Return whether a table has brought a new established connection or template since an epoch, which
 * no daemon has reported. Then the records had lacked it, and may lack more.
 */
bool sync_records_have_finds(struct sync_records *records, uint32_t epoch);

/** Note that connections may have been missed. */
void sync_records_note_gap(struct sync_records *records);

/** Note that a whole table has been put since an epoch. That closes the earlier gaps. */
void sync_records_close_gaps(struct sync_records *records, uint32_t epoch);

/**
 * Let time act on the gaps. Call it several times a minute.
 * @param period The seconds within which the daemons report each connection that lasts. A gap
 * closes by itself in that time. 0 means that they leave connections out, so that a new gap soon
 * opens.
 */
void sync_records_age_gaps(struct sync_records *records, uint32_t period);

/** Return whether the records have no gap. */
bool sync_records_are_whole(struct sync_records *records);

#endif
