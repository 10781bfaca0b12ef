/*
 * Forward keepalived's log messages to the journal. keepalived writes them into a FIFO, which
 * noria-log reads. A noria-log that dies or stops responding is replaced. Core thread.
 */
#ifndef NORIA_VRRP_MESSAGES_H
#define NORIA_VRRP_MESSAGES_H

#include <uv.h>

struct vrrp_messages;

/**
 * Create the message FIFO for a new keepalived.
 * @return The descriptor for keepalived's standard error, which the caller closes. -1 on failure,
 *     in which case keepalived must log to syslog itself.
 */
int vrrp_messages_make(const char *folder);

/**
 * Start the helper noria-log, which forwards the FIFO's messages to the journal until the last
 * writer has closed the FIFO. A noria-log that already runs is adopted.
 * @return NULL if there is no FIFO, or noria-log cannot be started.
 */
struct vrrp_messages *vrrp_messages_follow(uv_loop_t *loop, const char *folder);

/**
 * Stop supervising noria-log but leave it running, and free `messages`, which may be NULL. The
 * memory is freed in a later pass of the event loop.
 */
void vrrp_messages_leave(struct vrrp_messages *messages);

/** Like vrrp_messages_leave(), but also terminate noria-log. */
void vrrp_messages_end(struct vrrp_messages *messages);

#endif
