/*
 * Words that hold the values of several leaves: "192.0.2.80:80", "192.0.2.1/24", "53/udp",
 * "udp:0.0.0.0:161", "192.0.2.1-192.0.2.9". Pure functions; any thread.
 */
#ifndef NORIA_CLI_ENDPOINT_H
#define NORIA_CLI_ENDPOINT_H

#include <libyang/libyang.h>
#include <netinet/in.h>
#include <stdbool.h>

/** The values that a word was split into. */
struct endpoint {
    char text[320];    /**< The buffer that the values point into. */
    const char *value; /**< The value of the leaf itself. */
    struct {
        /** A sibling of the leaf. In `more`, a list key comes first. */
        const struct lysc_node *leaf;
        const char *value;
    } more[4];
    size_t count; /**< The number of entries in `more`. */
};

/**
 * Split a word into the value of a leaf and the values of its siblings.
 * @return false if the word does not have such a form, or if a sibling that it needs does not
 *     exist.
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
