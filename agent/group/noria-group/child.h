/*
 * noria-group: the node's end of the ring. It runs a private corosync, and carries messages between
 * that and the agent (agent/group/frames.h). One thread.
 *
 * Whatever goes wrong ends the process; the agent starts it again.
 */
#ifndef NORIA_GROUP_CHILD_H
#define NORIA_GROUP_CHILD_H

#include <stdbool.h>
#include <stddef.h>

#include "agent/group/frames.h"

/* main.c */

/** Tell the agent why the process ends, end corosync, and exit. @param format A sentence. */
_Noreturn void child_fail(const char *format, ...) __attribute__((format(printf, 1, 2)));

/** Send a frame to the agent, and wait until the socket has taken it. */
void child_send(struct ring_frame frame, const void *body);

/* confine.c */

/**
 * Enter a file system that holds the node's programs and nothing else, then give up root. There,
 * libqb's sockets are files, so that they do not collide with those of pacemaker's corosync.
 */
void child_confine(void);

/* corosync.c */

/** Fail unless corosync is installed. */
void corosync_find(void);

/** Fail unless the node has an address and its UDP port is free. */
void corosync_check_port(const char *address, unsigned port);

/** Write the key. */
void corosync_set_key(const void *key, size_t size);

/** Write the configuration, and start corosync or have it reload. */
void corosync_configure(const void *text, size_t size);

/** Begin a reload that is due. @return In how many milliseconds to call it again, or -1. */
int corosync_poll(void);

/** Take the status of children that have ended. Fails if corosync is among them. */
void corosync_reap(void);

/** End corosync, which then tells the other members. */
void corosync_end(void);

/* client.c */

/** Open corosync's libraries, or fail. */
void client_open_libraries(void);

/**
 * Do what is due: connect, send what waits, look at the links.
 * @param[out] fd What to wait for, or -1.
 * @return In how many milliseconds to call it again; -1: only after input.
 */
int client_poll(int *fd);

/** Stay out of the process group, or join it now. Only before the node has joined. */
void client_hold(bool held);

/** Take what corosync has delivered. */
void client_dispatch(void);

/** Add a message to be sent. @param data From malloc(); taken. */
void client_queue(uint32_t channel, void *data, size_t size);

/** Name the nodes whose links are watched. */
void client_watch(const uint32_t *ids, size_t count, unsigned links);

#endif
