/*
 * The transport is the agent's side of the child program noria-group. It starts the program,
 * restarts it when it exits, and turns its frames into callbacks.
 *
 * Core thread. No function here invokes a callback before it returns.
 */
#ifndef NORIA_GROUP_TRANSPORT_H
#define NORIA_GROUP_TRANSPORT_H

#include <uv.h>

#include "agent/group/frames.h"
#include "agent/group/membership.h"
#include "agent/group/ring.h"
#include "agent/program/program.h"

struct transport;

/** The callbacks through which the transport reports the ring's events. */
struct transport_events {
    void (*message)(void *arg, enum ring_channel channel, uint32_t sender, const void *data,
                    size_t size);
    /**
     * Called for a frame whose body is numbers: RING_FRAME_PRESENT, RING_FRAME_RING or
     * RING_FRAME_LINKS.
     */
    void (*numbers)(void *arg, enum ring_frame_kind kind, const uint32_t *numbers, size_t count);
    /**
     * Called when noria-group has exited unexpectedly. The program will be restarted.
     * @param reason The cause, as a sentence.
     */
    void (*failed)(void *arg, const char *reason);
    void *arg;
};

/**
 * Start this member's end of the ring.
 * @param timeout_ms See membership_corosync_conf().
 * @return The transport, to be ended with transport_end().
 */
struct transport *transport_start(uv_loop_t *loop, const struct membership *membership,
                                  unsigned timeout_ms, const struct transport_events *events);

/**
 * Start corosync at once, but do not let the other members see this agent as present until
 * transport_release(). corosync needs a second to find the other members, and a joining node uses
 * that time to apply its configuration. Call this right after transport_start().
 */
void transport_hold(struct transport *transport);

/** Let the other members see this agent as present, if transport_hold() has postponed that. */
void transport_release(struct transport *transport);

/** Apply new members, links or timeouts without restarting corosync. The key does not change. */
void transport_update(struct transport *transport, const struct membership *membership,
                      unsigned timeout_ms);

/** Send a message. @return false if noria-group is not running, or if out of memory. */
bool transport_send(struct transport *transport, enum ring_channel channel, const void *data,
                    size_t size);

/**
 * Stop noria-group and its corosync, and free the transport. This may be called from one of the
 * transport's callbacks, and no more callbacks follow. The argument may be NULL.
 */
void transport_end(struct transport *transport);

/**
 * Run noria-group to check whether corosync could start on this node with the given membership.
 * @param links A mask of the links to check.
 * @return See program_start().
 */
struct program *transport_check(uv_loop_t *loop, const struct membership *membership,
                                unsigned links,
                                void (*done)(void *arg, const struct program_result *result),
                                void *arg);

/**
 * Interpret the result of transport_check().
 * @return REFUSED with the reason if corosync could not start.
 */
enum outcome transport_check_result(const struct program_result *result, struct error *err);

#endif
