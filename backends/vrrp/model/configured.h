/*
 * Queries on the VRRP configuration. They are pure functions of a snapshot. Any thread.
 */
#ifndef NORIA_VRRP_CONFIGURED_H
#define NORIA_VRRP_CONFIGURED_H

#include "agent/datastore/snapshot.h"

/** The paths of the model's top container and lists. */
#define VRRP_TOP "/noria-vrrp:vrrp"
#define VRRP_INSTANCE VRRP_TOP "/instance"
#define VRRP_GROUP VRRP_TOP "/sync-group"
#define VRRP_STATIC VRRP_TOP "/static-address"

/** Return whether there is a static address, route or rule. */
bool vrrp_has_statics(const struct schema *schema, const struct snapshot *snapshot);

/** Return whether keepalived has to run even if no instance is enabled. */
bool vrrp_runs_without_instances(const struct schema *schema, const struct snapshot *snapshot);

/** Return whether the role of a DRBD resource follows an instance. */
bool vrrp_has_volume(const struct schema *schema, const struct snapshot *snapshot,
                     const char *instance);

/** Return an instance's advertisement interval, or 0 if `instance` is NULL. */
uint64_t vrrp_interval_ms(const struct lyd_node *instance);

/**
 * Return a time that two leaves share, in microseconds.
 * @param leaf The leaf with the whole seconds. The other leaf's name ends with "-fraction".
 */
uint64_t vrrp_microseconds(const struct lyd_node *node, const char *leaf);

/** Return what follows the first word in a tracked process's command. It may be empty. */
const char *vrrp_process_arguments(const char *command);

/** The members of all sync groups, sorted by name. The nodes are borrowed from the snapshot. */
struct vrrp_members {
    const struct lyd_node **nodes; /**< The caller frees the array. */
    size_t count, room;
};

/** List the members of all sync groups. */
void vrrp_members_list(const struct schema *schema, const struct snapshot *snapshot,
                       struct vrrp_members *members);

/** Return the node of the first sync group that contains an instance, or NULL. */
const struct lyd_node *vrrp_group_of(const struct vrrp_members *members, const char *instance);

/**
 * Return the priority of an instance, or the highest priority among the members of a sync group.
 */
unsigned vrrp_highest_priority(const struct schema *schema, const struct snapshot *snapshot,
                               const struct lyd_node *node);

/** The priority of the address owner. keepalived never adjusts this priority. */
#define VRRP_PRIORITY_OWNER 255

/**
 * Return "USER[:GROUP]" for the commands of a script, an instance or a sync group, to be freed.
 * @param top The container "vrrp", or NULL.
 */
char *vrrp_command_account(const struct lyd_node *top, const struct lyd_node *node);

#endif
