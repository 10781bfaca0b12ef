/*
 * Finds out which means of fencing a CIB has, and rejects changes that would remove them. Any
 * thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_FENCING_H
#define NORIA_CLUSTER_PACEMAKER_CIB_FENCING_H

#include "agent/datastore/snapshot.h"
#include "backends/cluster/pacemaker/cib_tree.h"

/** The means by which a cluster can fence a node. */
struct cib_fencing {
    bool enabled;     /**< No cluster option turns fencing off. */
    bool watchdog;    /**< A lost node fences itself, through sbd. */
    size_t devices;   /**< The number of resources of the class stonith. */
    size_t unstopped; /**< How many of the fencing devices are not stopped by their target-role. */
};

/** Return the means of fencing that a CIB has. */
struct cib_fencing cib_fencing_of(const struct cib *cib);

/**
 * Return whether an element is a fencing device, either by its own class or by that of its
 * template. The element may be NULL.
 */
bool cib_is_device(const struct cib *cib, const xmlNode *element);

/**
 * Reject a change that would leave the cluster without fencing, unless the new configuration sets
 * 'without-fencing'.
 * @param cib The CIB with the change applied.
 * @param before The means of fencing before the change.
 */
enum outcome cib_fencing_guard(const struct cib *cib, struct cib_fencing before,
                               const struct schema *schema, const struct change_set *changes,
                               struct error *err);

#endif
