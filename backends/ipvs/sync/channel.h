/*
 * The agent's socket in the multicast group of the sync daemons. It carries connections to the
 * other directors' kernels, and notes between their agents. A note is a datagram of no connections,
 * so kernels ignore it and firewalls need no further rule. Notes are not authenticated, like all
 * that the sync daemons send. Any thread.
 */
#ifndef NORIA_IPVS_SYNC_CHANNEL_H
#define NORIA_IPVS_SYNC_CHANNEL_H

#include "backends/ipvs/model/settings.h"
#include "backends/ipvs/sync/wire.h"
#include "base/ip_address.h"

/** An open socket, and its destination. */
struct sync_channel {
    int fd; /**< Non-blocking. The owner of the channel closes it. */
    union socket_address group;
    uint8_t sync_id;
    uint32_t agent; /**< This agent's number in notes. */
};

/**
 * Open a channel with the settings of a daemon. The node's own backup daemon does not hear it.
 * @param interface The index of the daemon's interface.
 * @return 0 or an errno. The descriptor is -1 or open in both cases.
 */
int sync_channel_open(struct sync_channel *channel, const struct ipvs_daemon *daemon,
                      unsigned interface);

/** Send a datagram. Return 0 or an errno. */
int sync_channel_send(const struct sync_channel *channel, const void *datagram, size_t size);

/** Send a note, which may get lost. */
void sync_send_note(const struct sync_channel *channel, enum sync_note_kind kind, uint32_t token);

/** Return whether an interface has a carrier. */
bool sync_channel_has_carrier(const struct sync_channel *channel, const char *interface);

/**
 * Wait briefly until the node's backup daemon has read its socket.
 * @param[out] drops The datagrams that this socket has dropped so far.
 * @return false if no backup daemon runs.
 */
bool sync_channel_await_daemon(const struct sync_channel *channel, uint64_t *drops);

#endif
