/*
 * keepalived's messages, on their way to the journal. Core thread.
 */
#ifndef NORIA_VRRP_MESSAGES_H
#define NORIA_VRRP_MESSAGES_H

#include <uv.h>

/**
 * Start noria-log, which ends when the last writer has closed its pipe.
 * @return The pipe, for keepalived's standard error; the caller closes it. -1: keepalived has to
 *         use syslog itself.
 */
int vrrp_messages_open(uv_loop_t *loop);

#endif
