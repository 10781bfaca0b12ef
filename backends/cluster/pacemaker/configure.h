/*
 * Changing pacemaker's configuration: one atomic patch of the CIB for each transaction. An
 * earlier patch stops the resources that the transaction removes (cib_leaving.h).
 *
 * Core thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CONFIGURE_H
#define NORIA_CLUSTER_PACEMAKER_CONFIGURE_H

#include "backends/cluster/model/engine.h"
#include "backends/cluster/pacemaker/commands.h"

/** The most commits of a trial for which the cluster's earlier content is kept. */
#define CIB_PASTS 8

/**
 * What commits share. A commit may take over what the cluster has, and taking it back must not
 * remove that: so the CIB before each commit that can be taken back is kept.
 */
struct cib_commits {
    struct cib_live *live;
    const struct schema *schema;
    struct pacemaker_commands *commands;
    struct lyd_node *const *status; /**< Where the engine keeps the last answer of crm_mon. */
    struct cluster_review reviewed; /**< The last one; its changes are only compared. */
    int64_t reviewed_at;            /**< By milliseconds_now(). */
    char *base; /**< The CIB of that review if its way back needs one, else NULL. Owned. */
    xmlDoc
        *seen; /**< In a device group, the CIB of that review: no member had patched it. Owned. */
    struct cib_past {
        struct snapshot *configuration; /**< Before a commit. Referenced. */
        xmlDoc *cib;                    /**< Of that time. Owned. */
    } pasts[CIB_PASTS];                 /**< The oldest first. */
    size_t past_count;
};

/** Plan a change without making it; as review() of struct cluster_engine. */
void cib_review(struct cib_commits *commits, const struct cluster_review *review);

/** Have a change made, or taken back; as configure() of struct cluster_engine. */
void cib_configure(struct cib_commits *commits, const struct change_set *changes, bool back,
                   struct cluster_peers peers,
                   void (*done)(void *arg, enum outcome outcome, struct error *err), void *arg);

/** Free what is kept. */
void cib_commits_clear(struct cib_commits *commits);

#endif
