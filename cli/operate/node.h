/*
 * Inspect the local node directly, without the agent: its addresses, its kernel settings, and
 * whether other hosts answer it.
 *
 * Not thread-safe. If something cannot be found out, the functions return an ordinary negative
 * result rather than an error.
 */
#ifndef NORIA_CLIENT_NODE_H
#define NORIA_CLIENT_NODE_H

#include <stddef.h>

/** The buffer size for an interface name. */
#define NODE_INTERFACE_SIZE 64

/**
 * Enter a network namespace permanently. It is given by a name that 'ip netns' knows, or by a path.
 * @return 0 or an errno value.
 */
int node_enter(const char *namespace);

/** Read the node's addresses once, for all later calls of the functions below. */
void node_keep_addresses(void);
/** Free the kept addresses, so that each call reads them again. */
void node_forget_addresses(void);

/**
 * Return whether an address belongs to this node.
 * @param[out] interface The interface that has the address. Empty if the address is local only
 *     through a route.
 */
bool node_has_address(const char *address, char interface[NODE_INTERFACE_SIZE]);

/** Find the interface whose subnet contains an address. Return whether there is one. */
bool node_subnet_interface(const char *address, char interface[NODE_INTERFACE_SIZE]);

/** The buffer size for an IP address as text. */
#define NODE_ADDRESS_SIZE 64

/**
 * Find the source address that this node uses to reach an address. Return whether there is a route.
 */
bool node_route_source(const char *address, char source[NODE_ADDRESS_SIZE]);

/**
 * Find the interface that has the source address that this node uses to reach an address. Return
 * whether there is one.
 */
bool node_route_interface(const char *address, char interface[NODE_INTERFACE_SIZE]);

/** Find the interface of the IPv4 default route. Return whether there is one. */
bool node_default_interface(char interface[NODE_INTERFACE_SIZE]);

/**
 * Read a numeric sysctl by its path below /proc/sys/net, such as "ipv4/ip_forward". Return -1 if it
 * cannot be read.
 */
int node_setting(const char *format, ...) __attribute__((format(printf, 1, 2)));

/** An endpoint that node_connect() tries to connect to, and the result. */
struct node_peer {
    const char *address, *port; /**< The struct does not own these strings. */
    /** The result: 0 if connected, otherwise an errno value. ETIMEDOUT means no reply. */
    int error;
    unsigned took_ms; /**< How long the attempt took. */
    int fd;           /**< The socket, valid only during the attempt. */
};

/**
 * Try a TCP connection to each peer, store the results, and close the connections. The peers are
 * tried in parallel batches, and each batch may take limit_ms.
 */
void node_connect(struct node_peer *peers, size_t count, unsigned limit_ms);

#endif
