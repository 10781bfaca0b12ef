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

/** The same for a note with more fields. The function fills `from` in. */
void sync_send_whole_note(const struct sync_channel *channel, struct sync_note note);

/** Return the MTU of an interface, or 0 if it has no carrier. */
unsigned sync_channel_find_mtu(const struct sync_channel *channel, const char *interface);

/** Return an interface's first IPv4 address. Return 0 without a carrier, and for an IPv6 group. */
uint32_t sync_channel_find_source(const struct sync_channel *channel, const char *interface);

/** The node's sockets in a channel's group: those of the backup daemon, and the agent's own. */
struct sync_sockets {
    uint64_t daemon;       /**< The inode of the daemon's first socket, or 0 if none runs. */
    bool busy;             /**< That socket has unread datagrams. */
    uint64_t daemon_drops; /**< How many datagrams that socket has dropped so far. */
    uint64_t drops;        /**< The same for all sockets. */
    unsigned ports;        /**< The number of ports, from the channel's own on. */
};

/** Ask the kernel for the sockets. After a failure, all fields are 0. */
struct sync_sockets sync_channel_find_sockets(const struct sync_channel *channel);

/** The same, after a brief wait until the backup daemon has read its first socket. */
struct sync_sockets sync_channel_await_daemon(const struct sync_channel *channel);

#endif
