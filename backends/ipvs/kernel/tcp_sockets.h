/*
 * Lists the TCP connections that end on this node, or that it translates. The kernel walks all its
 * entries for that, so call these functions on a helper thread. They return 0 or an errno, which is
 * E2BIG if the time for the listing was over.
 */
#ifndef NORIA_IPVS_TCP_SOCKETS_H
#define NORIA_IPVS_TCP_SOCKETS_H

#include "base/ip_address.h"

/** A listener, or a connection that may still carry data. */
struct ipvs_tcp_socket {
    struct ip_address address; /**< The local address. A v4-mapped one is given as IPv4. */
    uint16_t port;             /**< The local port. */
    bool listens;
    uint32_t idle_seconds;    /**< How long the peer has sent no packet. */
    struct ip_address target; /**< Where DNAT sends the connection. All zero for a socket. */
};

/** Gets each entry of a listing. */
typedef void (*ipvs_tcp_take)(void *arg, const struct ipvs_tcp_socket *tcp);

/** List the node's sockets by sock_diag(7). A listener comes before its connections. */
int ipvs_list_tcp_sockets(int64_t limit_ms, ipvs_tcp_take take, void *arg);

/** List the established connections whose destination netfilter has changed. */
int ipvs_list_tcp_translations(int64_t limit_ms, ipvs_tcp_take take, void *arg);

#endif
