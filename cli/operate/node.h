/*
 * What this node itself says: its addresses, settings of its kernel, and whether others answer it.
 *
 * One thread. Where nothing can be found out, that is an answer, too.
 */
#ifndef NORIA_CLIENT_NODE_H
#define NORIA_CLIENT_NODE_H

#include <stdbool.h>
#include <stddef.h>

/** Room for the name of an interface. */
#define NODE_INTERFACE_SIZE 64

/**
 * Go to a network namespace for good: a name that 'ip netns' knows, or a path.
 * @return 0 or an errno.
 */
int node_enter(const char *namespace);

/**
 * Whether an address is the node's own.
 * @param[out] interface That has it; "" if only a route makes it the node's.
 */
bool node_has_address(const char *address, char interface[NODE_INTERFACE_SIZE]);

/** The interface whose subnet has an address. @return Whether there is one. */
bool node_subnet_interface(const char *address, char interface[NODE_INTERFACE_SIZE]);

/** Room for an address as text. */
#define NODE_ADDRESS_SIZE 64

/** The address that this node has towards another. @return Whether there is a route. */
bool node_route_source(const char *address, char source[NODE_ADDRESS_SIZE]);

/** The interface with the address that this node has towards another. @return Whether one is. */
bool node_route_interface(const char *address, char interface[NODE_INTERFACE_SIZE]);

/** The interface of the default route for IPv4. @return Whether there is one. */
bool node_default_interface(char interface[NODE_INTERFACE_SIZE]);

/** A number below /proc/sys/net: "ipv4/ip_forward"; -1: it cannot be read. */
int node_setting(const char *format, ...) __attribute__((format(printf, 1, 2)));

/** An endpoint that is to be connected to. */
struct node_peer {
    const char *address, *port; /**< Borrowed. */
    int error;                  /**< Outcome: 0 it answers; else an errno, ETIMEDOUT for silence. */
    unsigned took_ms;           /**< How long that took. */
    int fd;                     /**< While it is asked. */
};

/** Connect to all by TCP, at most so many at once, and close the connections again. */
void node_connect(struct node_peer *peers, size_t count, unsigned limit_ms);

#endif
