/*
 * Sends datagrams to a member whose agent is not in the corosync ring.
 *
 * They go to the ring's UDP ports, so that a firewall needs no extra rule. corosync drops them; the
 * receiver reads them from a raw socket. They are not encrypted. Core thread.
 */
#ifndef NORIA_GROUP_DATAGRAM_H
#define NORIA_GROUP_DATAGRAM_H

#include <stddef.h>
#include <stdint.h>

struct group;

/**
 * Return the eight bytes that identify a datagram as belonging to this group. They are taken from a
 * hash of the group's corosync key.
 */
uint64_t group_datagram_cookie(const struct group *group);

/** Get the range of UDP ports to which members send datagrams. Each link has one port. */
void group_datagram_get_ports(const struct group *group, uint16_t *first, uint16_t *last);

/**
 * Send a datagram to a member over each link, without blocking. A failure is treated as a lost
 * packet.
 */
void group_send_datagram(const struct group *group, uint32_t member, const void *data, size_t size);

#endif
