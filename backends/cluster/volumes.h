/*
 * Resources of ocf:noria:volume, against the replicated volumes that they name.
 * Pure functions; any thread.
 */
#ifndef NORIA_CLUSTER_VOLUMES_H
#define NORIA_CLUSTER_VOLUMES_H

#include "agent/datastore/snapshot.h"

/** The container of replicated volumes, and their list. */
#define CLUSTER_VOLUMES "/noria-volume:volumes"
#define CLUSTER_VOLUME CLUSTER_VOLUMES "/resource"

/** A change of the cluster or of volumes. All pointers are borrowed. */
struct cluster_volumes_change {
    const struct schema *schema;
    const struct change_set *changes;
    const struct snapshot *before, *after; /**< In a device group, with all members' entries. */
    bool grouped;
    bool partial; /**< The snapshots lack the volumes of other members. */
};

/** The volume that a primitive names, or NULL for another agent. Borrowed. */
const char *cluster_volume_of(const struct schema *schema, const struct snapshot *configuration,
                              const struct lyd_node *primitive);

/** A primitive by its name, or by that of an instance ("disk:1"); or NULL. Borrowed. */
const struct lyd_node *cluster_volumes_find_resource(const struct schema *schema,
                                                     const struct snapshot *configuration,
                                                     const char *name);

/** Refuse a change after which a resource cannot use its volume. Earlier mistakes pass. */
enum outcome cluster_volumes_check(const struct cluster_volumes_change *change, struct error *err);

/** Whether a primary unmounts a file system, or stops a service, between two configurations. */
bool cluster_volume_loses_mount(const struct lyd_node *before, const struct lyd_node *after);
bool cluster_volume_loses_service(const struct lyd_node *before, const struct lyd_node *after);

/**
 * The primitive whose volume loses a mount or a service by one change, or NULL.
 * @param after The configuration after the change; it owns the result.
 */
const struct lyd_node *cluster_volumes_find_interrupted(const struct schema *schema,
                                                        const struct snapshot *after,
                                                        const struct change *change);

#endif
