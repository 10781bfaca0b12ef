#include "agent/group/pieces.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>
#define ZLIB_CONST
#include <zlib.h>

enum packet_kind { PACKET_WHOLE, PACKET_PIECE };

/* The header of a packet. Its numbers are in network byte order. */
struct head {
    uint8_t kind, channel, unused[2];
    uint32_t index; /* the piece's position in the message */
    uint32_t total; /* the size of the message */
};

struct outgoing {
    struct outgoing *next;
    unsigned char *data;
    size_t size;
};

/* The send queue of one channel. */
struct queue {
    struct outgoing *first, *last;
    z_stream stream; /* compresses the first message, if it is large */
    bool deflating;
    uint32_t index; /* the index of the first message's next piece */
    bool waiting;   /* corosync has not yet delivered the last piece back to this node */
    size_t ready;   /* the size of 'packet', or 0 if none is prepared */
    unsigned char packet[sizeof(struct head) + PIECES_PAYLOAD];
};

/* A large message that is being reassembled. */
struct assembly {
    struct assembly *next;
    uint32_t sender, index;
    uint8_t channel;
    z_stream stream;
    unsigned char *data;
    size_t size;
};

struct pieces {
    uint32_t self;
    pieces_deliver *deliver;
    void *arg;
    struct queue queues[RING_CHANNELS];
    size_t turn; /* the channel that sends next */
    struct assembly *assemblies;
};

struct pieces *pieces_new(uint32_t self, pieces_deliver *deliver, void *arg)
{
    struct pieces *pieces = calloc(1, sizeof(*pieces));
    if (!pieces)
        return NULL;
    pieces->self = self;
    pieces->deliver = deliver;
    pieces->arg = arg;
    return pieces;
}

/* Sending. */

static void drop_first(struct queue *queue)
{
    struct outgoing *first = queue->first;
    queue->first = first->next;
    queue->index = 0;
    free(first->data);
    free(first);
}

bool pieces_queue(struct pieces *pieces, enum ring_channel channel, void *data, size_t size)
{
    struct queue *queue = &pieces->queues[channel];
    if (size > PIECES_PAYLOAD && !queue->deflating)
        queue->deflating = deflateInit(&queue->stream, Z_BEST_SPEED) == Z_OK;
    struct outgoing *message =
        size <= PIECES_PAYLOAD || queue->deflating ? malloc(sizeof(*message)) : NULL;
    if (!message) {
        free(data);
        return false;
    }
    *message = (struct outgoing){.data = data, .size = size};
    *(queue->first ? &queue->last->next : &queue->first) = message;
    queue->last = message;
    return true;
}

static void make_packet(struct queue *queue, size_t channel)
{
    const struct outgoing *message = queue->first;
    const struct head head = {.kind = message->size > PIECES_PAYLOAD ? PACKET_PIECE : PACKET_WHOLE,
                              .channel = (uint8_t)channel,
                              .index = htonl(queue->index),
                              .total = htonl((uint32_t)message->size)};
    unsigned char *payload = mempcpy(queue->packet, &head, sizeof(head));
    if (head.kind == PACKET_WHOLE) {
        memcpy(payload, message->data, message->size);
        queue->ready = sizeof(head) + message->size;
        return;
    }
    if (!queue->index) {
        deflateReset(&queue->stream);
        queue->stream.next_in = message->data;
        queue->stream.avail_in = (uInt)message->size;
    }
    queue->stream.next_out = payload;
    queue->stream.avail_out = PIECES_PAYLOAD;
    deflate(&queue->stream, Z_FINISH);
    queue->ready = sizeof(queue->packet) - queue->stream.avail_out;
}

const void *pieces_next(struct pieces *pieces, size_t *size)
{
    for (size_t i = 0; i < RING_CHANNELS; i++) {
        struct queue *queue = &pieces->queues[pieces->turn];
        if (queue->first && !queue->waiting) {
            if (!queue->ready)
                make_packet(queue, pieces->turn);
            *size = queue->ready;
            return queue->packet;
        }
        pieces->turn = (pieces->turn + 1) % RING_CHANNELS;
    }
    return NULL;
}

void pieces_sent(struct pieces *pieces)
{
    struct queue *queue = &pieces->queues[pieces->turn];
    queue->ready = 0;
    queue->waiting = queue->first->size > PIECES_PAYLOAD;
    if (!queue->waiting)
        drop_first(queue);
    pieces->turn = (pieces->turn + 1) % RING_CHANNELS;
}

/* Receiving. */

/* The result of processing one piece. */
enum progress { DROPPED, TAKEN, COMPLETE, NO_MEMORY };

static void drop_assembly(struct assembly **place)
{
    struct assembly *assembly = *place;
    *place = assembly->next;
    inflateEnd(&assembly->stream);
    free(assembly->data);
    free(assembly);
}

static bool add_assembly(struct assembly **place, uint32_t sender, const struct head *head)
{
    struct assembly *assembly = malloc(sizeof(*assembly));
    if (!assembly)
        return false;
    *assembly = (struct assembly){
        .next = *place, .sender = sender, .channel = head->channel, .size = ntohl(head->total)};
    *place = assembly;
    assembly->data = malloc(assembly->size + 1);
    assembly->stream.next_out = assembly->data;
    assembly->stream.avail_out = (uInt)assembly->size;
    if (assembly->data && inflateInit(&assembly->stream) == Z_OK)
        return true;
    drop_assembly(place);
    return false;
}

static bool is_of(const struct assembly *assembly, uint32_t sender, const struct head *head)
{
    return assembly && assembly->sender == sender && assembly->channel == head->channel;
}

static enum progress take_piece(struct pieces *pieces, uint32_t sender, const struct head *head,
                                const unsigned char *payload, size_t size)
{
    struct assembly **place = &pieces->assemblies;
    while (*place && !is_of(*place, sender, head))
        place = &(*place)->next;
    if (*place && (*place)->index != ntohl(head->index))
        drop_assembly(place);
    if (!is_of(*place, sender, head)) {
        if (head->index || ntohl(head->total) > RING_MESSAGE_MAX)
            return DROPPED;
        if (!add_assembly(place, sender, head))
            return NO_MEMORY;
    }
    struct assembly *assembly = *place;
    assembly->index++;
    assembly->stream.next_in = payload;
    assembly->stream.avail_in = (uInt)size;
    const int result = inflate(&assembly->stream, Z_NO_FLUSH);
    if (result == Z_OK && !assembly->stream.avail_in)
        return TAKEN;
    const bool complete = result == Z_STREAM_END && !assembly->stream.avail_out;
    if (complete)
        pieces->deliver(pieces->arg, sender, head->channel, assembly->data, assembly->size);
    drop_assembly(place);
    return complete ? COMPLETE : result == Z_MEM_ERROR ? NO_MEMORY : DROPPED;
}

bool pieces_receive(struct pieces *pieces, uint32_t sender, const void *packet, size_t size)
{
    struct head head;
    if (size < sizeof(head))
        return true;
    memcpy(&head, packet, sizeof(head));
    const unsigned char *payload = (const unsigned char *)packet + sizeof(head);
    size -= sizeof(head);
    if (head.channel >= RING_CHANNELS || size > PIECES_PAYLOAD)
        return true;
    if (head.kind == PACKET_WHOLE)
        pieces->deliver(pieces->arg, sender, head.channel, payload, size);
    if (head.kind != PACKET_PIECE)
        return true;
    const enum progress progress = take_piece(pieces, sender, &head, payload, size);
    struct queue *queue = &pieces->queues[head.channel];
    if (sender == pieces->self && queue->waiting) {
        queue->waiting = false;
        queue->index = progress == TAKEN ? queue->index + 1 : 0;
        if (progress == COMPLETE)
            drop_first(queue);
    }
    return progress != NO_MEMORY;
}

void pieces_forget(struct pieces *pieces, uint32_t sender)
{
    struct assembly **place = &pieces->assemblies;
    while (*place) {
        if (!sender || (*place)->sender == sender)
            drop_assembly(place);
        else
            place = &(*place)->next;
    }
}

void pieces_free(struct pieces *pieces)
{
    if (!pieces)
        return;
    pieces_forget(pieces, 0);
    for (struct queue *queue = pieces->queues; queue < pieces->queues + RING_CHANNELS; queue++) {
        while (queue->first)
            drop_first(queue);
        if (queue->deflating)
            deflateEnd(&queue->stream);
    }
    free(pieces);
}
