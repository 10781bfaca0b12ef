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
 * Have noria-log read the FIFO until its last writer has closed it. A noria-log that already runs
 * is adopted.
 * @return NULL if there is no FIFO, or noria-log cannot be started.
 */
struct vrrp_messages *vrrp_messages_follow(uv_loop_t *loop, const char *folder);

/**
 * Let noria-log run on unsupervised, and free `messages`, which may be NULL. The event loop must
 * keep running to finish that.
 */
void vrrp_messages_leave(struct vrrp_messages *messages);

/** Like vrrp_messages_leave(), but also terminate noria-log. */
void vrrp_messages_end(struct vrrp_messages *messages);

#endif
