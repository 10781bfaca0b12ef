/*
 * Checks the cluster resources that use the resource agent ocf:noria:volume against the replicated
 * volumes that they refer to. Pure functions. Any thread.
 */
#ifndef NORIA_CLUSTER_VOLUMES_H
#define NORIA_CLUSTER_VOLUMES_H

#include "agent/datastore/snapshot.h"

/** The YANG paths of the container of replicated volumes, and of its list. */
#define CLUSTER_VOLUMES "/noria-volume:volumes"
#define CLUSTER_VOLUME CLUSTER_VOLUMES "/resource"

/** The resource agent of replicated volumes, as the cluster's state names it. */
#define CLUSTER_VOLUME_AGENT "ocf:noria:volume"

/** A change of the cluster or of volumes. All pointers are borrowed. */
struct cluster_volumes_change {
    const struct schema *schema;
    const struct change_set *changes;
    /** In a device group, these snapshots include the configuration of all members. */
    const struct snapshot *before, *after;
    bool grouped;
    bool partial; /**< The snapshots lack the volumes of other members. */
};

/**
 * Return the name of the volume that a primitive manages, or NULL if its agent is not
 * ocf:noria:volume. The configuration owns the string.
 */
const char *cluster_volume_of(const struct schema *schema, const struct snapshot *configuration,
                              const struct lyd_node *primitive);

/**
 * Find a primitive by its name, or by the name of one of its clone instances ("disk:1").
 * @return A node that belongs to the configuration, or NULL.
 */
const struct lyd_node *cluster_volumes_find_resource(const struct schema *schema,
                                                     const struct snapshot *configuration,
                                                     const char *name);

/** Return the configured primitive that manages the named volume, or NULL. */
const struct lyd_node *cluster_volumes_find_mover(const struct schema *schema,
                                                  const struct snapshot *configuration,
                                                  const char *volume);

/**
 * Reject a change after which a resource cannot use its volume. Mistakes that existed before the
 * change are tolerated.
 */
enum outcome cluster_volumes_check(const struct cluster_volumes_change *change, struct error *err);

/**
 * cluster_volume_loses_mount() returns whether a change of a volume's configuration makes the
 * volume's primary node unmount a file system. cluster_volume_loses_service() returns whether the
 * change makes it stop a service.
 */
bool cluster_volume_loses_mount(const struct lyd_node *before, const struct lyd_node *after);
bool cluster_volume_loses_service(const struct lyd_node *before, const struct lyd_node *after);

/**
 * If a change to a volume unmounts one of its file systems or stops one of its services, return the
 * cluster primitive that manages the volume. Otherwise return NULL.
 * @param after The configuration after the change, which owns the result.
 */
const struct lyd_node *cluster_volumes_find_interrupted(const struct schema *schema,
                                                        const struct snapshot *after,
                                                        const struct change *change);

#endif
