/*
 * keepalived's messages, on their way to the journal: a FIFO, which noria-log reads. A noria-log
 * that dies or stays silent is replaced. Core thread.
 */
#ifndef NORIA_VRRP_MESSAGES_H
#define NORIA_VRRP_MESSAGES_H

#include <uv.h>

struct vrrp_messages;

/**
 * Make a FIFO for a new keepalived.
 * @return For its standard error; the caller closes it. -1: keepalived has to use syslog itself.
 */
int vrrp_messages_make(const char *folder);

/**
 * Have the FIFO read until its last writer has closed it. A running noria-log is taken over.
 * @return NULL if there is no FIFO, or noria-log cannot be started.
 */
struct vrrp_messages *vrrp_messages_follow(uv_loop_t *loop, const char *folder);

/** Leave noria-log to itself, and free the rest while the loop runs. NULL is legal. */
void vrrp_messages_leave(struct vrrp_messages *messages);

/** The same, but end noria-log. */
void vrrp_messages_end(struct vrrp_messages *messages);

#endif
