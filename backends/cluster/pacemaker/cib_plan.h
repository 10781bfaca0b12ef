/*
 * Computes the CIB that results from a change of the configuration, and the differences between a
 * CIB and a configuration. The cluster is not contacted. Core thread, because pacemaker's schemas
 * are cached (schema.h).
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_PLAN_H
#define NORIA_CLUSTER_PACEMAKER_CIB_PLAN_H

#include "agent/datastore/snapshot.h"
#include "backends/cluster/pacemaker/cib_tree.h"

/** A change of the configuration to apply to a CIB. All pointers are borrowed. */
struct cib_change {
    const struct schema *schema;
    const struct change_set *changes;
    bool back;    /**< Roll the change back instead of applying it. */
    bool guarded; /**< Refuse risky changes that lack explicit consent. */
    /**
     * If the change returns to an earlier configuration, this is the CIB from that time. Otherwise
     * NULL.
     */
    const xmlDoc *base;
    /**
     * The current time in seconds since 1970 UTC. It decides which operators' time-limited stops in
     * `base` have expired.
     */
    long long now;
    /** `base` is known to predate the whole change, so its values can be restored. */
    bool exact;
};

/**
 * Apply a change to a CIB in memory, and validate the result.
 * @return REFUSED if the cluster would not accept the result. The error then says why, and the CIB
 *     must be discarded.
 */
enum outcome cib_plan(struct cib *cib, const struct cib_change *change, struct error *err);

/**
 * Return whether a change adds or removes anything in the CIB, rather than only changing values. If
 * so, its rollback needs a copy of the earlier CIB (cib_change.base).
 */
bool cib_needs_base(const struct change_set *changes);

/**
 * Report each configuration entry, such as a resource or a constraint, that is missing from a CIB
 * or differs there. Additions by other tools do not count as differences, nor do values that
 * operators' commands set, such as a standby. The CIB is not changed.
 * @param found Called with the entry and the name of its first differing setting, or "". It never
 *     gets the value, which may be secret.
 */
void cib_differences(struct cib *cib, const struct schema *schema, const struct snapshot *wanted,
                     void (*found)(void *arg, const struct entry *entry, const char *setting),
                     void *arg);

#endif
