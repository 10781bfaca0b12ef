/*
 * Plans against a CIB: what a change of the configuration makes of it, and where it differs from a
 * configuration. No cluster is asked. Core thread, as the schemas of pacemaker are kept (schema.h).
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_PLAN_H
#define NORIA_CLUSTER_PACEMAKER_CIB_PLAN_H

#include "agent/datastore/snapshot.h"
#include "backends/cluster/pacemaker/cib_tree.h"

/** A change. All is borrowed. */
struct cib_change {
    const struct schema *schema;
    const struct change_set *changes;
    bool back;    /**< It is taken back instead. */
    bool guarded; /**< Refuse risky changes that lack explicit consent. */
    /** Where the plan returns to an earlier configuration: the CIB of that time; or NULL. */
    const xmlDoc *base;
    long long now; /**< Seconds since 1970 UTC, for the orders in the base. */
    bool exact;    /**< The base surely has no part of the change, so that its values come back. */
};

/**
 * Make a change in a CIB, and check the result.
 * @return REFUSED with what the cluster would not take. The CIB is of no use then.
 */
enum outcome cib_plan(struct cib *cib, const struct cib_change *change, struct error *err);

/** Whether a change adds or removes something, so that its way back needs a base. */
bool cib_needs_base(const struct change_set *changes);

/**
 * Name each entry of a configuration that a CIB lacks, or has otherwise. What others have added,
 * and what orders set, is no difference. The CIB is not changed.
 * @param found Gets the entry's first setting that differs, or "". Never a value: it may be secret.
 * @return false for want of memory.
 */
bool cib_differences(struct cib *cib, const struct schema *schema, const struct snapshot *wanted,
                     void (*found)(void *arg, const struct entry *entry, const char *setting),
                     void *arg);

#endif
