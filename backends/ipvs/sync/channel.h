/*
 * The agent's socket in the multicast group of the sync daemons. It carries connections to the
 * other directors' kernels, and notes between their agents. A note is a datagram of no connections,
 * so kernels ignore it and firewalls need no further rule. Notes are not authenticated, like all
 * that the sync daemons send. Any thread.
 */
#ifndef NORIA_IPVS_SYNC_CHANNEL_H
#define NORIA_IPVS_SYNC_CHANNEL_H

#include "backends/ipvs/model/settings.h"
#include "base/ip_address.h"

/** What an agent tells the others. The numbers are on the wire. */
enum sync_note {
    SYNC_ALONE,    /**< The sender hears no other agent. */
    SYNC_PRESENT,  /**< The sender hears another agent. */
    SYNC_ASK,      /**< The sender wants the table. The note has a token for the answers. */
    SYNC_SENDING,  /**< The master is at work on the request with that token. */
    SYNC_SENT,     /**< The master has sent its whole table since that request. */
    SYNC_PREEMPTS, /**< The sender is about to take the master's addresses. */
};

/** An open socket, and its destination. */
struct sync_channel {
    int fd; /**< Non-blocking. The owner of the channel closes it. */
    union socket_address group;
    uint8_t sync_id;
};

/**
 * Open a channel with the settings of a daemon. The node's own backup daemon does not hear it.
 * @param interface The index of the daemon's interface.
 * @return 0 or an errno.
 */
int sync_channel_open(struct sync_channel *channel, const struct ipvs_daemon *daemon,
                      unsigned interface);

/** Send a datagram. Return 0 or an errno. */
int sync_channel_send(const struct sync_channel *channel, const void *datagram, size_t size);

/** Send a note, which may get lost. */
void sync_send_note(const struct sync_channel *channel, enum sync_note kind, uint32_t token);

/** Take a note, whose kind may be unknown. Return false if none has come. */
bool sync_receive_note(const struct sync_channel *channel, uint32_t *kind, uint32_t *token);

#endif
