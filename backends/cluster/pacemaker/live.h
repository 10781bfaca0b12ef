/*
 * Reads the CIB of the running cluster, and changes it with a single patch.
 *
 * A patch applies only to the CIB version that it was computed from, so a concurrent change by
 * somebody else is never lost. It is therefore safe to compute a patch from the cached CIB. The
 * cluster is queried only if that attempt fails or finds nothing to change.
 *
 * Core thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_LIVE_H
#define NORIA_CLUSTER_PACEMAKER_LIVE_H

#include <sys/queue.h>
#include <uv.h>

#include "backends/cluster/pacemaker/cib_tree.h"
#include "backends/cluster/pacemaker/metadata.h"
#include "base/outcome.h"

/** The cached CIB and the pending requests. To initialise it, set 'loop' and zero the rest. */
struct cib_live {
    uv_loop_t *loop;
    xmlDoc *known; /**< The cached CIB without its status section, or NULL. */
    uint64_t seen; /**< When the cached CIB was last known to be current, from uv_now(). */
    /** The cluster has changed since the CIB was cached. The caller sets this flag. */
    bool stale;
    bool ended;
    LIST_HEAD(, cib_job) jobs;
    /**
     * The cached metadata of resource agents. If a request's plan() callback needs metadata that
     * are not cached, they are read and plan() is called again.
     */
    struct metadata metadata;
};

/** The purpose of a request. */
enum cib_purpose {
    CIB_LOOK, /**< Only read: plan() gets the current CIB. */
    /**
     * A dry run. The plan() callback may get a cached CIB that is a few seconds old. If plan() then
     * rejects the change, it is called again with the current CIB.
     */
    CIB_TRY,
    CIB_CHANGE, /**< The changes that plan() makes are sent to the cluster. */
};

/** A request to read or change the live CIB. */
struct cib_request {
    enum cib_purpose purpose;
    /**
     * Read or edit a copy of the CIB. This may be called several times, and only the last call
     * counts.
     */
    enum outcome (*plan)(void *arg, struct cib *cib, struct error *err);
    /**
     * Called once, either immediately or from the event loop. The callback may take ownership of
     * the contents of `err`, but need not.
     * @param unsure cibadmin timed out, so the cluster may or may not have applied the patch.
     */
    void (*done)(void *arg, enum outcome outcome, bool unsure, struct error *err);
    void *arg;
};

/** Start a request. The struct is copied. */
void cib_live_request(struct cib_live *live, const struct cib_request *request);

/**
 * Drop the cached CIB. This is needed after a membership change, when a different CIB may have the
 * same version number.
 */
void cib_live_forget(struct cib_live *live);

/** Shut down, and fail all pending requests. */
void cib_live_end(struct cib_live *live);

#endif
