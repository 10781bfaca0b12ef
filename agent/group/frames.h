/*
 * What the agent and noria-group say to each other, over a stream socket: frames of a head and a
 * body, in the byte order of the node.
 *
 *     noria-group run PORT ADDRESS...      be the node's end of the ring
 *     noria-group check PORT ADDRESS...    only find out whether that could work
 */
#ifndef NORIA_GROUP_FRAMES_H
#define NORIA_GROUP_FRAMES_H

#include <stdint.h>

/** corosync's files, in the file system that noria-group makes for it. */
#define RING_FOLDER "/run"
#define RING_KEY_FILE RING_FOLDER "/key"
#define RING_CONF_FILE RING_FOLDER "/corosync.conf"

/** Begins the line of output by which noria-group says why it ends. */
#define RING_FAULT "fault: "

/** Kinds of frames. */
enum ring_frame_kind {
    /* From the agent. */
    RING_FRAME_KEY,   /**< The key; the first frame. */
    RING_FRAME_WATCH, /**< The ids of the other members, whose links are to be watched. */
    RING_FRAME_CONF,  /**< corosync.conf. The first one starts corosync, later ones reload it. */
    /* Both ways. */
    RING_FRAME_MESSAGE, /**< A message, with channel and sender. */
    /* From noria-group. */
    RING_FRAME_PRESENT, /**< The ids of the nodes whose agents are in the ring. */
    RING_FRAME_RING,    /**< corosync has formed a new ring: the ids of its nodes. */
    RING_FRAME_LINKS,   /**< Pairs of an id and a mask of the links that reach this node. */
    /* From the agent. */
    RING_FRAME_HOLD,    /**< Before the first RING_FRAME_CONF: run corosync, and stay absent. */
    RING_FRAME_RELEASE, /**< Be present from now on. */
};

/** The head of a frame. Ids and masks in a body are uint32_t. */
struct ring_frame {
    uint32_t kind, channel, sender;
    uint32_t size; /**< Of the body. */
};

#endif
