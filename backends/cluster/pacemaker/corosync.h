/*
 * A connection to corosync. One thread; each call may wait for corosync.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_COROSYNC_H
#define NORIA_CLUSTER_PACEMAKER_COROSYNC_H

#include <poll.h>
#include <stdbool.h>

#include "backends/cluster/model/state.h"
#include "backends/cluster/pacemaker/library.h"

/** Descriptors of a connection: quorum, configuration, statistics. */
#define COROSYNC_DESCRIPTORS 3

/** The most members in one report; more are found only by a reading. */
#define COROSYNC_MEMBERS 64

/** A connection; zeroed: there is none. */
struct corosync {
    const struct corosync_library *library;
    /** Called by corosync_read() before each query, to take the events since the last query. */
    void (*between)(struct corosync *corosync, void *arg);
    void *arg;
    bool outdated; /**< An event came during the reading, so the state must be read again. */
    bool connected;
    bool votes; /**< corosync counts votes. */
    bool told;  /**< Members and quorum were reported since they were last taken. */
    bool known; /**< The members below were reported on this connection. */
    bool quorate;
    uint32_t members[COROSYNC_MEMBERS];
    uint32_t member_count;
    unsigned vote_flags; /**< Of votequorum, as they were read last. */
    bool renewed;        /**< The list of nodes has changed, and with it, maybe, the links. */
#ifdef COROSYNC_KNOWN
    quorum_handle_t quorum;
    votequorum_handle_t votequorum;
    cmap_handle_t map, statistics;
#endif
};

/** Connect, and ask for events. @return false: corosync does not run, or ends. */
bool corosync_connect(struct corosync *corosync);

/** End a connection; without one nothing happens. */
void corosync_disconnect(struct corosync *corosync);

/** Where events come from. */
void corosync_descriptors(const struct corosync *corosync, struct pollfd fds[COROSYNC_DESCRIPTORS]);

/** Take the events that are there. @return false: the connection is lost. */
bool corosync_dispatch(struct corosync *corosync, const struct pollfd fds[COROSYNC_DESCRIPTORS]);

/**
 * Check that corosync answers.
 * @param[out] news The quorum device's state has changed, which causes no event.
 * @return false: the connection is lost.
 */
bool corosync_ping(struct corosync *corosync, bool *news);

/**
 * What an event has told of members and quorum, without a question: answers take some time.
 * @param known What was read before; NULL is legal.
 * @return With one reference; NULL if nothing was told, or for want of memory.
 */
struct cluster_state *corosync_take_reported(struct corosync *corosync,
                                             const struct cluster_state *known);

/** All that corosync says: many questions. @return With one reference; NULL for want of memory. */
struct cluster_state *corosync_read(struct corosync *corosync);

#endif
