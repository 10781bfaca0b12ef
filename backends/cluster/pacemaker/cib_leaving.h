/*
 * Handles the resources that a change removes from the CIB. pacemaker would stop such orphans in
 * arbitrary order, and probe new resources in the meantime. So they are first marked to stop, while
 * their constraints still apply.
 *
 * A mark is a separate meta_attributes set, so it overwrites neither an operator's stop nor a
 * configured setting. Its rule has an end date, so the resource starts again if the agent dies.
 * Pure functions. Use each CIB on one thread only.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_LEAVING_H
#define NORIA_CLUSTER_PACEMAKER_CIB_LEAVING_H

#include "backends/cluster/pacemaker/cib_tree.h"

/**
 * The resources that a change removes. Zero-initialise the struct, and free it with
 * cib_leaving_clear().
 */
struct cib_leaving {
    /**
     * The names of the primitives and bundles, or NULL if nothing has to stop first. The struct
     * owns the table.
     */
    xmlHashTable *names;
    unsigned seconds; /**< The total time allowed for stopping the resources. */
    bool replaced;    /**< The change also adds a resource. */
};

/**
 * Find the resources that the planned new CIB removes. If they have to stop first, replace `cib`
 * with a copy of `before` in which those resources are only marked to stop.
 * @param cib The planned new CIB. An allocation failure is recorded in cib->failed.
 * @param before The CIB before the change.
 * @param now The time in seconds since 1970 UTC.
 */
void cib_leaving_mark(struct cib *cib, const xmlDoc *before, long long now,
                      struct cib_leaving *leaving);

/** Remove from the CIB all temporary stop settings that cib_leaving_mark() has added. */
void cib_leaving_unmark(struct cib *cib);

/**
 * Return whether the named resource is among those being removed.
 * @param name May be the name of a clone instance, such as "db:1", and may be NULL.
 */
bool cib_leaving_has(const struct cib_leaving *leaving, const char *name);

/** Free the struct's contents, and reset it to zero. */
void cib_leaving_clear(struct cib_leaving *leaving);

#endif
