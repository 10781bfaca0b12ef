/*
 * A slice is the part of the configuration that a change affects. Only the slice goes through
 * `keepalived -t`, since there may be hundreds of instances.
 *
 * Instances that keepalived checks against each other enter the slice together. These are the
 * members of a sync group, and all instances for which keepalived creates interfaces, since the
 * interface names may collide. The YANG model, owners.h and id_space.h rule out the other conflicts
 * (VRIDs, names, addresses).
 *
 * Pure functions. Any thread.
 */
#ifndef NORIA_VRRP_SLICE_H
#define NORIA_VRRP_SLICE_H

#include "agent/datastore/snapshot.h"

/** A set of instance names. */
struct vrrp_slice {
    /**
     * The names, sorted once the set is complete. The struct owns the array, and the strings point
     * into the configuration.
     */
    const char **names;
    size_t count, room;
};

/**
 * Find the instances that a change affects.
 * @param[out] slice Free it with vrrp_slice_clear().
 * @return false if the whole configuration must be checked, because the change affects all of it.
 */
bool vrrp_slice_of(const struct schema *schema, const struct change_set *changes,
                   struct vrrp_slice *slice);

/** Return whether an instance is in the slice. */
bool vrrp_slice_has(const struct vrrp_slice *slice, const char *instance);

/** Free the array of names, and leave the set empty. */
void vrrp_slice_clear(struct vrrp_slice *slice);

#endif
