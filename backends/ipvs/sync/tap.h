/*
 * The tap is a packet socket that reads what the node's own master daemon sends, on all its ports.
 * It records the entries, and counts the datagrams for the standby's tally.
 */
#ifndef NORIA_IPVS_SYNC_TAP_H
#define NORIA_IPVS_SYNC_TAP_H

#include <stdatomic.h>

#include "backends/ipvs/model/settings.h"
#include "backends/ipvs/sync/inbox.h"
#include "backends/ipvs/sync/records.h"
#include "privilege/privilege.h"

/** A tap. Its owner closes the descriptor. */
struct sync_tap {
    int fd; /**< -1 if it could not be opened. */
    struct ipvs_daemon daemon;
    struct sync_records *records; /**< Borrowed. */
    /** The daemon's datagrams so far, and one for each sign that some never left the node. */
    _Atomic uint32_t sent;
    /** The last packet to each port, for the reading thread alone. A source port of 0 is none. */
    struct sync_tapped {
        uint16_t source_port, next_id;
    } last[PRIVILEGE_SYNC_PORTS];
};

/** Take the last agent's tap, or open one and note a gap. A failure is logged. Core thread. */
void sync_tap_open(struct sync_tap *tap, const struct ipvs_daemon *daemon, unsigned interface,
                   struct sync_records *records);

/** Record one inbox of datagrams, and return their number. One thread at a time. */
size_t sync_tap_read(struct sync_tap *tap, struct sync_inbox *inbox);

/** Take the next packets for those of a new daemon, and not for a loss. The reading thread. */
void sync_tap_expect_restart(struct sync_tap *tap);

/** Note that connections have reached neither the tap nor the standby. Any thread. */
void sync_tap_note_loss(struct sync_tap *tap);

/** Return `sent`, with the datagrams that are still unread. An overflow opens a gap. Any thread. */
uint32_t sync_tap_count(struct sync_tap *tap);

#endif
