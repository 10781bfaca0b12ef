/*
 * Changes pacemaker's configuration, with one atomic patch of the CIB for each transaction. If the
 * transaction removes resources, a preceding patch stops them (cib_leaving.h).
 *
 * Core thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CONFIGURE_H
#define NORIA_CLUSTER_PACEMAKER_CONFIGURE_H

#include "backends/cluster/model/engine.h"
#include "backends/cluster/pacemaker/commands.h"

/** The maximum number of unconfirmed commits for which the previous CIB is kept. */
#define CIB_PASTS 8

/**
 * The state that is kept between commits. A commit may take over elements that the cluster already
 * has, and its rollback must not remove those. So the previous CIB is kept for each commit that can
 * still be rolled back.
 */
struct cib_commits {
    struct cib_live *live;
    const struct schema *schema;
    struct pacemaker_commands *commands;
    /** Points to where the engine keeps the latest output of crm_mon. */
    struct lyd_node *const *status;
    /** The latest review. Its 'changes' pointer is only compared, never dereferenced. */
    struct cluster_review reviewed;
    int64_t reviewed_at; /**< The time of the latest review, from milliseconds_now(). */
    /**
     * The CIB at the latest review, as text, if a rollback would need it. Otherwise NULL. The
     * struct owns it.
     */
    char *base;
    xmlDoc *seen; /**< In a device group, the CIB at the latest review, before any member patched
                     it. The struct owns it. */
    struct cib_past {
        /** The configuration before a commit. A reference is held. */
        struct snapshot *configuration;
        xmlDoc *cib;    /**< The CIB before the commit. The struct owns it. */
    } pasts[CIB_PASTS]; /**< Sorted with the oldest first. */
    size_t past_count;
};

/** Plan a change without applying it. This implements review() of struct cluster_engine. */
void cib_review(struct cib_commits *commits, const struct cluster_review *review);

/** Apply a change, or roll it back. This implements configure() of struct cluster_engine. */
void cib_configure(struct cib_commits *commits, const struct change_set *changes, bool back,
                   struct cluster_peers peers,
                   void (*done)(void *arg, enum outcome outcome, struct error *err), void *arg);

/** Free the saved CIBs, and release the saved snapshots. */
void cib_commits_clear(struct cib_commits *commits);

#endif
