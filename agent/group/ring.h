/*
 * The ring: ordered messages between the members of a device group.
 *
 * A message reaches all members that are present, its sender too, whole or not at all. All members
 * see messages and changes of presence in one order. Messages of one sender on one channel keep
 * their order; small messages on other channels may pass a large one. A member that restarts is
 * seen to leave and to come. Messages that are on their way when the ring goes down are lost.
 *
 * Core thread.
 */
#ifndef NORIA_GROUP_RING_H
#define NORIA_GROUP_RING_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct group;

/** The largest message, in octets. */
#define RING_MESSAGE_MAX ((size_t)256 << 20)

/** Channels. Their numbers are part of the protocol. */
enum ring_channel {
    RING_MEMBERS,
    RING_SUMMARY,
    RING_ORDERS,
    RING_FORWARD,
    RING_REPLICA,
    RING_READINESS,
    RING_ADDRESSES,
};

/** How many channels there are. */
#define RING_CHANNELS (RING_ADDRESSES + 1)

/** The receiver of one channel. Its functions may call group_send(). */
struct ring_listener {
    /** @param data Borrowed for the call; not aligned, and without an ending zero. */
    void (*message)(void *arg, uint32_t sender, const void *data, size_t size);
    /**
     * Presence or the list of members has changed, or the ring has come up or gone down.
     * @param present Ids in rising order. The node alone while the ring is down; none once the
     *        node is in no group any more.
     */
    void (*changed)(void *arg, const uint32_t *present, size_t count);
    void *arg;
};

/**
 * Set the receiver of a channel, also before there is a group.
 * @param listener Copied; NULL: the channel has no receiver any more.
 */
void group_listen(struct group *group, enum ring_channel channel,
                  const struct ring_listener *listener);

/**
 * Send a message. No listener is called before the return.
 * @param data Copied.
 * @return false: there is no ring now, the message is too large, or memory has run out.
 */
bool group_send(struct group *group, enum ring_channel channel, const void *data, size_t size);

#endif
