/*
 * A group is a virtual server with many addresses, ranges and marks, each of which is a separate
 * service in the kernel. The functions are pure, and take validated data. Any thread.
 */
#ifndef NORIA_IPVS_GROUP_H
#define NORIA_IPVS_GROUP_H

#include "backends/ipvs/kernel/service.h"

#include "agent/datastore/entry.h"
#include "base/outcome.h"

/** The maximum number of services in a group. */
#define IPVS_GROUP_MOST 65536

/** A list of service identities. {0} is empty. */
struct ipvs_ids {
    struct ipvs_service_id *list; /**< Owned, unless it points to `one`. */
    size_t count;
    size_t room;
    struct ipvs_service_id one;
};

/**
 * Return the first of the sibling nodes that is a member of a virtual server group (an address, a
 * range or a mark), or NULL.
 */
const struct lyd_node *ipvs_group_member(const struct lyd_node *siblings);

/**
 * Return whether a virtual server is a group: it has a list of member addresses or marks, or extra
 * ports (ports.h).
 */
bool ipvs_is_group(const struct entry *entry);

/** Return how many of the given virtual servers are groups. */
size_t ipvs_groups_in(const struct entry *const *entries, size_t count);

/**
 * List all IPVS services of a virtual server, even if it is disabled. For a group, they are in the
 * order of its members.
 * @param node The virtual-server instance.
 * @param[out] ids Must not be moved. Free it with ipvs_ids_clear(). Empty after a failure.
 * @param err May be NULL.
 * @return REFUSED, with the path, for an invalid or too large range, or a duplicate service.
 */
enum outcome ipvs_ids_of(const struct lyd_node *node, struct ipvs_ids *ids, struct error *err);

/** Append the IPVS services of one member of a virtual server group to `ids`. */
enum outcome ipvs_ids_of_member(const struct lyd_node *member, struct ipvs_ids *ids,
                                struct error *err);

/** Free a list of identities, and leave it empty. */
void ipvs_ids_clear(struct ipvs_ids *ids);

#endif
