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
 * The state that is kept between commits. A commit may configure elements that already exist in the
 * cluster, and its rollback must not remove those. So the previous CIB is kept for each commit that
 * can still be rolled back.
 */
struct cib_commits {
    struct cib_live *live;
    const struct schema *schema;
    struct pacemaker_commands *commands;
    /** Points to where the engine keeps the latest output of crm_mon. */
    struct lyd_node *const *status;
    /**
     * The latest request to cib_review(), the dry run of a change. Its `changes` pointer is only
     * compared, never dereferenced.
     */
    struct cluster_review reviewed;
    int64_t reviewed_at; /**< When cib_review() was last called, from milliseconds_now(). */
    /**
     * The CIB as text at the time of the latest cib_review(), if a rollback would need it.
     * Otherwise NULL. The struct owns the string.
     */
    char *base;
    /**
     * In a device group, the CIB at the time of the latest cib_review(), before any member patched
     * it. The struct owns the document.
     */
    xmlDoc *seen;
    struct cib_past {
        /** The configuration before a commit. A reference is held. */
        struct snapshot *configuration;
        xmlDoc *cib;    /**< The CIB before the commit. The struct owns it. */
    } pasts[CIB_PASTS]; /**< Sorted with the oldest first. */
    size_t past_count;
};

/**
 * Check a change by a dry run on a copy of the CIB. This implements review() of struct
 * cluster_engine.
 */
void cib_review(struct cib_commits *commits, const struct cluster_review *review);

/** Apply a change, or roll it back. This implements configure() of struct cluster_engine. */
void cib_configure(struct cib_commits *commits, const struct change_set *changes, bool back,
                   struct cluster_peers peers,
                   void (*done)(void *arg, enum outcome outcome, struct error *err), void *arg);

/** Free the saved CIBs, and release the saved snapshots. */
void cib_commits_clear(struct cib_commits *commits);

#endif
