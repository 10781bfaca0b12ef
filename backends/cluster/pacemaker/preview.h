/*
 * Predicts what pacemaker would do after a change of its configuration, by running crm_simulate(8)
 * on a copy of the CIB.
 *
 * Core thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_PREVIEW_H
#define NORIA_CLUSTER_PACEMAKER_PREVIEW_H

#include <sys/queue.h>

#include "backends/cluster/model/engine.h"
#include "backends/cluster/pacemaker/metadata.h"

/** The pending preview requests. To initialise the struct, set 'metadata' and zero the rest. */
struct previews {
    LIST_HEAD(, preview) list;
    struct metadata *metadata; /**< The cache of resource agent metadata. Not owned. */
};

/**
 * Start a preview. This implements preview() of struct cluster_engine.
 * @param members corosync's view of the nodes, or NULL. It is borrowed for the call.
 */
void cib_preview(struct previews *previews, const struct cluster_host *host,
                 const struct cluster_state *members, const struct cluster_question *question);

/** Fail all pending previews. */
void cib_previews_end(struct previews *previews);

#endif
