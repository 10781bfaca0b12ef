/*
 * The configured resources of a CIB, held against the metadata of their agents.
 *
 * A result counts only if the cache names no missing agent afterwards (metadata.h). Core thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_ADVICE_H
#define NORIA_CLUSTER_PACEMAKER_CIB_ADVICE_H

#include "backends/cluster/model/gaps.h"
#include "backends/cluster/pacemaker/cib_plan.h"
#include "backends/cluster/pacemaker/metadata.h"

/** What cib_advise() needs beside the change. All is borrowed. */
struct cib_advice {
    struct metadata *metadata;
    int64_t since;        /**< New resources and refusals need metadata of this time or later. */
    const xmlDoc *before; /**< The CIB without the change. */
    bool follows;         /**< Another member has made the change, so advice is only added. */
    bool checks;          /**< Refuse the wrong parameters that the change brings. */
    /** As in struct cluster_question; may be NULL. */
    void (*lacks_agent)(void *arg, const char *resource, const char *agent);
    void *arg;
};

/**
 * Follow cib_plan(): check parameters, and give new resources the advised operations.
 * @return REFUSED for an unknown parameter, or a required one that is absent.
 */
enum outcome cib_advise(struct cib *cib, const struct cib_change *change,
                        const struct cib_advice *advice, struct error *err);

/**
 * Find what configured resources lack. The CIB is not changed.
 * @param since Older metadata are read again.
 * @param[out] gaps Emptied first.
 */
enum outcome cib_find_gaps(const struct cib *cib, const struct schema *schema,
                           const struct snapshot *wanted, struct metadata *metadata, int64_t since,
                           struct cluster_gaps *gaps, struct error *err);

#endif
