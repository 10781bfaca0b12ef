/*
 * Messages as packets of the ring.
 *
 * A small message is one packet. A large one would hold up all members, so it is compressed and cut
 * into pieces, of which one is on its way at a time. It counts as delivered with its last piece. A
 * node that comes in between has missed pieces: then all nodes drop what they have, and the sender,
 * which receives its own pieces too, begins again.
 *
 * No input or output; one thread.
 */
#ifndef NORIA_GROUP_PIECES_H
#define NORIA_GROUP_PIECES_H

#include "agent/group/ring.h"

/** The payload of a packet, at most. */
#define PIECES_PAYLOAD 16384

/** One node's messages on their way, in both directions. */
struct pieces;

/** Takes a whole message. @param data Borrowed for the call. */
typedef void pieces_deliver(void *arg, uint32_t sender, enum ring_channel channel, const void *data,
                            size_t size);

/** @param self The node's own id. @return To be freed with pieces_free(); NULL: no memory. */
struct pieces *pieces_new(uint32_t self, pieces_deliver *deliver, void *arg);

/** NULL is legal. */
void pieces_free(struct pieces *pieces);

/** Add a message to be sent. @param data From malloc(); taken. @return false for want of memory. */
bool pieces_queue(struct pieces *pieces, enum ring_channel channel, void *data, size_t size);

/** The packet to send now. @return Borrowed until the next call here; NULL: there is none. */
const void *pieces_next(struct pieces *pieces, size_t *size);

/** Say that the ring has taken the packet of pieces_next(). */
void pieces_sent(struct pieces *pieces);

/**
 * Take a packet from the ring. One that is not understood is dropped.
 * @return false for want of memory: the node has to leave the ring, as it misses a message.
 */
bool pieces_receive(struct pieces *pieces, uint32_t sender, const void *packet, size_t size);

/** Drop the unfinished messages of a node that has left. @param sender 0: of all, as one came. */
void pieces_forget(struct pieces *pieces, uint32_t sender);

#endif
