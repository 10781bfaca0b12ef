/*
 * The transport: the agent's side of noria-group. It starts that program, starts it again when it
 * ends, and turns its frames into calls.
 *
 * Core thread. No function here calls back before it returns.
 */
#ifndef NORIA_GROUP_TRANSPORT_H
#define NORIA_GROUP_TRANSPORT_H

#include <uv.h>

#include "agent/group/frames.h"
#include "agent/group/membership.h"
#include "agent/group/ring.h"
#include "agent/program/program.h"

struct transport;

/** Who is told of the ring. */
struct transport_events {
    void (*message)(void *arg, enum ring_channel channel, uint32_t sender, const void *data,
                    size_t size);
    /** A frame of numbers: RING_FRAME_PRESENT, RING_FRAME_RING or RING_FRAME_LINKS. */
    void (*numbers)(void *arg, enum ring_frame_kind kind, const uint32_t *numbers, size_t count);
    /** noria-group has ended by itself, and will be started again. @param reason A sentence. */
    void (*failed)(void *arg, const char *reason);
    void *arg;
};

/**
 * Start the ring of a member.
 * @param timeout_ms As of membership_corosync_conf().
 * @return To be ended with transport_end(); NULL for want of memory.
 */
struct transport *transport_start(uv_loop_t *loop, const struct membership *membership,
                                  unsigned timeout_ms, const struct transport_events *events);

/**
 * Start corosync at once, and keep the agent absent until transport_release(). corosync takes a
 * second to find the others, which a node that joins spends on its configuration.
 * To be called right after transport_start().
 */
void transport_hold(struct transport *transport);

/** End the hold, if there is one. */
void transport_release(struct transport *transport);

/** Follow another list of members or another time-out, without a restart. The key stays. */
void transport_update(struct transport *transport, const struct membership *membership,
                      unsigned timeout_ms);

/** Send a message. @return false: noria-group does not run, or memory has run out. */
bool transport_send(struct transport *transport, enum ring_channel channel, const void *data,
                    size_t size);

/** End the ring, also from one of its events. No more events come. NULL is legal. */
void transport_end(struct transport *transport);

/**
 * Have noria-group find out whether the ring of a membership could start on this node.
 * @return As program_start().
 */
struct program *transport_check(uv_loop_t *loop, const struct membership *membership,
                                void (*done)(void *arg, const struct program_result *result),
                                void *arg);

/** What such a check has found. @return REFUSED with the reason if the ring could not start. */
enum outcome transport_check_result(const struct program_result *result, struct error *err);

#endif
