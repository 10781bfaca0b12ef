/*
 * The means of fencing that a CIB has, and the guard against their loss. Any thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_FENCING_H
#define NORIA_CLUSTER_PACEMAKER_CIB_FENCING_H

#include "agent/datastore/snapshot.h"
#include "backends/cluster/pacemaker/cib_tree.h"

/** How a cluster can fence. */
struct cib_fencing {
    bool enabled;     /**< No option turns it off. */
    bool watchdog;    /**< A node that is lost ends itself, by sbd. */
    size_t devices;   /**< Resources of the class stonith. */
    size_t unstopped; /**< Those of them that are to run. */
};

/** Look at a CIB. */
struct cib_fencing cib_fencing_of(const struct cib *cib);

/** Whether an element, which may be NULL, is a device, by itself or by its template. */
bool cib_is_device(const struct cib *cib, const xmlNode *element);

/**
 * Refuse a change that ends fencing, unless its configuration has 'without-fencing'.
 * @param cib With the change.
 * @param before What it had without the change.
 */
enum outcome cib_fencing_guard(const struct cib *cib, struct cib_fencing before,
                               const struct schema *schema, const struct change_set *changes,
                               struct error *err);

#endif
