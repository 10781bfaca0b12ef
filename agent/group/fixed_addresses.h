/*
 * The addresses by which the other members know this node. Defined in own_address.c. Any thread.
 */
#ifndef NORIA_GROUP_FIXED_ADDRESSES_H
#define NORIA_GROUP_FIXED_ADDRESSES_H

#include <jansson.h>

struct group;
struct snapshot;

/**
 * Return a new JSON object whose keys are the node's addresses, or NULL with errno. It lacks the
 * addresses of the loopback, link-local ones, and those that `configuration` moves between nodes.
 */
json_t *group_fixed_addresses(const struct snapshot *configuration);

/**
 * Return the name of the member that a machine is, or NULL. A member with the machine's host name
 * comes before one with its address in the ring. The name is borrowed. Core thread only.
 * @param group, address May be NULL.
 */
const char *group_find_member(const struct group *group, const char *host, const char *address);

#endif
