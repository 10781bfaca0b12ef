/*
 * What of VRRP is configured. Pure functions over a snapshot; any thread.
 */
#ifndef NORIA_VRRP_CONFIGURED_H
#define NORIA_VRRP_CONFIGURED_H

#include "agent/datastore/snapshot.h"

/** Names of the lists of the model. */
#define VRRP_TOP "/noria-vrrp:vrrp"
#define VRRP_INSTANCE VRRP_TOP "/instance"
#define VRRP_GROUP VRRP_TOP "/sync-group"
#define VRRP_STATIC VRRP_TOP "/static-address"

/** The time between two advertisements of an instance. @param instance May be NULL: 0. */
uint64_t vrrp_interval_ms(const struct lyd_node *instance);

/** The members of all sync groups, sorted by name. It borrows from its snapshot. */
struct vrrp_members {
    const struct lyd_node **nodes; /**< To be freed. */
    size_t count, room;
};

/** List the members of all sync groups. @return false: no memory; the list is empty. */
bool vrrp_members_list(const struct schema *schema, const struct snapshot *snapshot,
                       struct vrrp_members *members);

/** The first sync group that has an instance, or NULL. @return The entry's node. */
const struct lyd_node *vrrp_group_of(const struct vrrp_members *members, const char *instance);

/** The highest priority of an instance, or of the members of a sync group. */
unsigned vrrp_highest_priority(const struct schema *schema, const struct snapshot *snapshot,
                               const struct lyd_node *node);

/** The priority of a node that owns the addresses. keepalived lets nothing change it. */
#define VRRP_PRIORITY_OWNER 255

#endif
