/*
 * Counts the node's own TCP connections. The kernel lists all sockets for that, so call it on a
 * helper thread.
 */
#ifndef NORIA_IPVS_TCP_SOCKETS_H
#define NORIA_IPVS_TCP_SOCKETS_H

#include "base/ip_address.h"

/**
 * Count the connections with this local address and port that may still carry data.
 * @return UINT64_MAX if the kernel's lists cannot be read.
 */
uint64_t ipvs_count_tcp_sockets(struct ip_address address, uint16_t port);

#endif
