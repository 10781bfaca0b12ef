/*
 * The protocol between the agent and its child program noria-group, which runs the group's private
 * corosync. They exchange frames over a stream socket. A frame is a header and a body, in host byte
 * order. The program is started in one of two ways:
 *
 *     noria-group run PORT ADDRESS...      run this node's end of the corosync ring
 *     noria-group check PORT ADDRESS...    only check whether that could work
 *
 * Each link has one ADDRESS, which is empty for a gap in the links' numbers.
 */
#ifndef NORIA_GROUP_FRAMES_H
#define NORIA_GROUP_FRAMES_H

#include <stdint.h>

/** The paths of corosync's files, within the private file system that noria-group makes for it. */
#define RING_FOLDER "/run"
#define RING_KEY_FILE RING_FOLDER "/key"
#define RING_CONF_FILE RING_FOLDER "/corosync.conf"

/** The prefix of the output line in which noria-group says why it exits. */
#define RING_FAULT "fault: "

/** Kinds of frames. */
enum ring_frame_kind {
    /* From the agent. */
    RING_FRAME_KEY,   /**< corosync's secret key. This is always the first frame. */
    RING_FRAME_WATCH, /**< What to watch: a mask of the links, then the other members' ids. */
    /**
     * The text of corosync.conf. The first such frame starts corosync, and later ones make it
     * reload.
     */
    RING_FRAME_CONF,
    /* Sent in both directions. */
    RING_FRAME_MESSAGE, /**< A message, with channel and sender. */
    /* From noria-group. */
    RING_FRAME_PRESENT, /**< The ids of the nodes whose agents have joined the corosync ring. */
    RING_FRAME_RING,    /**< corosync has formed a new ring: the ids of its nodes. */
    RING_FRAME_LINKS,   /**< Pairs of a member's id and a mask of its links that reach this node. */
    /* From the agent. */
    /**
     * Start corosync, but do not yet let the other members see this agent as present. This frame is
     * sent before the first RING_FRAME_CONF.
     */
    RING_FRAME_HOLD,
    /** Cancel RING_FRAME_HOLD: let the other members see this agent as present. */
    RING_FRAME_RELEASE,
};

/** The header of a frame. Ids and masks in a body are uint32_t. */
struct ring_frame {
    uint32_t kind, channel, sender;
    uint32_t size; /**< The size of the body. */
};

#endif
