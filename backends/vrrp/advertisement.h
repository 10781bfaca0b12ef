/*
 * VRRP advertisements of versions 2 and 3 (RFC 3768, 5.1; RFC 5798, 5.1), as far as they say who
 * holds which addresses. Pure functions, any thread.
 */
#ifndef NORIA_VRRP_ADVERTISEMENT_H
#define NORIA_VRRP_ADVERTISEMENT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/** One advertisement. */
struct vrrp_advertisement {
    unsigned version, router_id;
    unsigned priority;        /**< 0: its sender gives the addresses up. */
    const uint8_t *addresses; /**< Within the packet. */
    size_t count, width;      /**< How many, and the octets of each: 4 or 16. */
};

/**
 * Read what a raw socket has received: with IPv4 it begins with the IP header. The checksum is left
 * to keepalived, whose peers compute it in two ways.
 * @return false: it is no advertisement.
 */
bool vrrp_advertisement_read(const uint8_t *packet, size_t size, bool ipv6,
                             struct vrrp_advertisement *advertisement);

/** Whether it lists an address, which is of its family and in network order. */
bool vrrp_advertisement_has(const struct vrrp_advertisement *advertisement, const uint8_t *address);

#endif
