/*
 * Counts what a server has sent on a connection that a client library reads. Any thread.
 */
#ifndef NORIA_HEALTH_RECEIVED_H
#define NORIA_HEALTH_RECEIVED_H

#include <stdint.h>

/** Return how many bytes a TCP socket has received, or 0 if the kernel does not say. */
uint64_t health_bytes_received(int fd);

#endif
