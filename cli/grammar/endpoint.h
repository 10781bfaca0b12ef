/*
 * Words that hold the values of several leaves: "192.0.2.80:80", "192.0.2.1/24", "53/udp",
 * "udp:0.0.0.0:161", "192.0.2.1-192.0.2.9". Pure functions; any thread.
 */
#ifndef NORIA_CLI_ENDPOINT_H
#define NORIA_CLI_ENDPOINT_H

#include <libyang/libyang.h>
#include <netinet/in.h>
#include <stdbool.h>

/** The values in a word. */
struct endpoint {
    char text[320];    /**< Holds the values. */
    const char *value; /**< Of the leaf itself. */
    struct {
        const struct lysc_node *leaf; /**< A sibling of the leaf; a key comes first. */
        const char *value;
    } more[4];
    size_t count; /**< Of more. */
};

/**
 * Split a word into a value of a leaf and values of its siblings.
 * @return false: the word is no such thing, or a sibling that it needs does not exist.
 */
bool endpoint_split(const struct lysc_node *leaf, const char *word, struct endpoint *endpoint);

/** An IP address as a word names it. */
struct endpoint_address {
    char address[INET6_ADDRSTRLEN]; /**< Canonical. */
    char port[sizeof("65535")];     /**< Or "". */
    const char *protocol;           /**< "tcp", "udp", "sctp"; or NULL. A static string. */
};

/** Read such a word without a schema. A prefix length is left out. @return false: it is no address.
 */
bool endpoint_read_address(const char *word, struct endpoint_address *address);

#endif
