/*
 * What pacemaker would do if its configuration were changed: crm_simulate(8) on a copy of the CIB.
 *
 * Core thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_PREVIEW_H
#define NORIA_CLUSTER_PACEMAKER_PREVIEW_H

#include "backends/cluster/model/engine.h"
#include "backends/cluster/pacemaker/metadata.h"

/** The questions that are on their way. Zero all but the cache. */
struct previews {
    struct preview *first;
    struct metadata *metadata; /**< Borrowed. */
};

/**
 * Answer a question: as preview() of struct cluster_engine.
 * @param members What corosync says of the nodes, or NULL. Borrowed for the call.
 */
void cib_preview(struct previews *previews, const struct cluster_host *host,
                 const struct cluster_state *members, const struct cluster_question *question);

/** End all that are on their way; they fail. */
void cib_previews_end(struct previews *previews);

#endif
