/*
 * Datagrams for a member whose agent does not take part in the ring.
 *
 * They go to the ring's UDP ports, so that a firewall needs no further rule. corosync drops them;
 * the receiver reads them from a raw socket. They are not encrypted. Core thread.
 */
#ifndef NORIA_GROUP_DATAGRAM_H
#define NORIA_GROUP_DATAGRAM_H

#include <stddef.h>
#include <stdint.h>

struct group;

/** Eight octets that mark the group's datagrams. They are part of a hash of the ring's key. */
uint64_t group_datagram_cookie(const struct group *group);

/** Send a datagram over each link, without waiting. A failure counts as a lost packet. */
void group_send_datagram(const struct group *group, uint32_t member, const void *data, size_t size);

#endif
