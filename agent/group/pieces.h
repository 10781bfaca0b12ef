/*
 * Splits the ring's messages into packets, and reassembles them.
 *
 * A small message is one packet. A large message would delay all members, so it is compressed and
 * cut into pieces, of which only one is in flight at a time. The message is delivered when its last
 * piece arrives. A node that joins meanwhile has missed some pieces. In that case all nodes drop
 * their partial messages, and the sender, which also receives its own pieces, starts again.
 *
 * This code does no I/O. It is for one thread. It does not use base/alloc.h, because noria-group
 * must stop its corosync before it ends.
 */
#ifndef NORIA_GROUP_PIECES_H
#define NORIA_GROUP_PIECES_H

#include "agent/group/ring.h"

/** The maximum payload of a packet. */
#define PIECES_PAYLOAD 16384

/** One node's messages in transit, in both directions. */
struct pieces;

/** The callback that receives a complete message. @param data Valid only during the call. */
typedef void pieces_deliver(void *arg, uint32_t sender, enum ring_channel channel, const void *data,
                            size_t size);

/**
 * Create the state for sending and receiving packets.
 * @param self This node's id.
 * @return The state, to be freed with pieces_free(), or NULL if out of memory.
 */
struct pieces *pieces_new(uint32_t self, pieces_deliver *deliver, void *arg);

/** Free the state and all unfinished messages. The argument may be NULL. */
void pieces_free(struct pieces *pieces);

/**
 * Queue a message for sending.
 * @param data Allocated with malloc(); the function takes ownership.
 * @return false if out of memory.
 */
bool pieces_queue(struct pieces *pieces, enum ring_channel channel, void *data, size_t size);

/**
 * Return the packet to send now, or NULL if there is none. It is valid until the next call of a
 * pieces_*() function.
 */
const void *pieces_next(struct pieces *pieces, size_t *size);

/** Report that corosync has accepted the packet from pieces_next(). */
void pieces_sent(struct pieces *pieces);

/**
 * Process a packet that corosync has delivered. A malformed packet is dropped.
 * @return false if out of memory. The node has then missed a message, and must leave the corosync
 *     ring.
 */
bool pieces_receive(struct pieces *pieces, uint32_t sender, const void *packet, size_t size);

/**
 * Drop the partly received messages of a node that has left.
 * @param sender The node's id, or 0 to drop those of all nodes because a node has joined.
 */
void pieces_forget(struct pieces *pieces, uint32_t sender);

#endif
