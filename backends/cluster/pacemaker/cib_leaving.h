/*
 * Resources that a change takes out of the CIB. pacemaker stops such orphans in no order, and
 * probes new resources meanwhile. So they are first marked to stop, while their constraints hold.
 *
 * A mark is a set of options of its own, which hides no order and no setting. It has a rule with an
 * end, so a resource starts again if the agent dies. Pure functions; one thread for each CIB.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_LEAVING_H
#define NORIA_CLUSTER_PACEMAKER_CIB_LEAVING_H

#include "backends/cluster/pacemaker/cib_tree.h"

/** What leaves. Zero-initialise it, and end it with cib_leaving_clear(). */
struct cib_leaving {
    xmlHashTable *names; /**< Of primitives and bundles; NULL: nothing has to stop first. Owned. */
    unsigned seconds;    /**< How long their stops may take together. */
    bool replaced;       /**< The change also adds a resource. */
};

/**
 * Find what a plan removes. If that has to stop first, the plan is replaced by one that only marks.
 * @param cib The plan. Want of memory is noted in it.
 * @param before The CIB that the plan was made against.
 * @param now Seconds since 1970 UTC.
 */
void cib_leaving_mark(struct cib *cib, const xmlDoc *before, long long now,
                      struct cib_leaving *leaving);

/** Remove all marks. */
void cib_leaving_unmark(struct cib *cib);

/** Whether a resource leaves. @param name May be that of an instance, "db:1"; or NULL. */
bool cib_leaving_has(const struct cib_leaving *leaving, const char *name);

/** Free what it owns, and empty it. */
void cib_leaving_clear(struct cib_leaving *leaving);

#endif
