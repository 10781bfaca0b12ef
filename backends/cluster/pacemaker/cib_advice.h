/*
 * Checks the configured resources in a CIB against the metadata of their resource agents.
 *
 * A result is valid only if the metadata of all needed resource agents were in the cache. The
 * caller must check afterwards that the cache reports none as missing (see metadata.h). Core
 * thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_ADVICE_H
#define NORIA_CLUSTER_PACEMAKER_CIB_ADVICE_H

#include "backends/cluster/model/gaps.h"
#include "backends/cluster/pacemaker/cib_plan.h"
#include "backends/cluster/pacemaker/metadata.h"

/** The inputs of cib_advise(), other than the change itself. All pointers are borrowed. */
struct cib_advice {
    struct metadata *metadata;
    /**
     * Metadata must be at least this recent to be used for a new resource or to reject a change.
     */
    int64_t since;
    const xmlDoc *before; /**< The CIB before the change. */
    /**
     * Another group member has already made the change, so operations that the resource agents
     * advise are only added, never removed.
     */
    bool follows;
    bool checks; /**< Reject the change if it introduces wrong parameters. */
    /**
     * Called for a new resource whose resource agent is not installed on this node. May be NULL.
     */
    void (*lacks_agent)(void *arg, const char *resource, const char *agent);
    void *arg;
};

/**
 * Check the resources' parameters, and add the operations that the resource agents advise to new
 * resources. Call it after cib_plan().
 * @return REFUSED if a parameter is unknown, or if a required parameter is missing.
 */
enum outcome cib_advise(struct cib *cib, const struct cib_change *change,
                        const struct cib_advice *advice, struct error *err);

/**
 * Find what the configured resources lack according to their agents' metadata. The CIB is not
 * changed.
 * @param since Metadata older than this time are read again.
 * @param[out] gaps The findings. The list is emptied first.
 */
void cib_find_gaps(const struct cib *cib, const struct schema *schema,
                   const struct snapshot *wanted, struct metadata *metadata, int64_t since,
                   struct cluster_gaps *gaps);

#endif
