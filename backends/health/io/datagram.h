/*
 * Datagram I/O for health checks. Each run of a check has its own connected socket, so that the
 * kernel reports every ICMP error. If a function fails, it first calls the checker's cancel(),
 * which must close the socket, and then ends the run. Core thread.
 */
#ifndef NORIA_HEALTH_DATAGRAM_H
#define NORIA_HEALTH_DATAGRAM_H

#include <sys/types.h>

#include "backends/health/io/check.h"
#include "backends/health/io/poller.h"

/**
 * Open a socket to the job's target, and watch it for input.
 * @param watch The caller sets its `ready` and `arg`. This function sets its descriptor.
 * @return false if that fails. The run has then ended.
 */
bool datagram_open(struct check_job *job, struct health_watch *watch);

/**
 * End the run with the errno of a call on the socket.
 * @param what The operation that failed, such as "receive".
 */
void datagram_end(struct check_job *job, const char *what, int error);

/** Send a datagram. Return false if that fails, in which case the run has ended. */
bool datagram_send(struct check_job *job, const struct health_watch *watch, const void *data,
                   size_t size);

/** Receive a datagram. @return Its size, or -1 if none has arrived yet or the run has ended. */
ssize_t datagram_receive(struct check_job *job, const struct health_watch *watch, void *data,
                         size_t size);

#endif
