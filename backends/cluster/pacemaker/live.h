/*
 * The CIB of the cluster that runs: looking at it, and changing it by one patch.
 *
 * A patch holds only for the version that it was planned against, so no change of others is lost
 * between the look and the patch. That also allows to plan against the CIB that was seen last, and
 * to ask the cluster only when that plan comes to nothing.
 *
 * Core thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_LIVE_H
#define NORIA_CLUSTER_PACEMAKER_LIVE_H

#include <uv.h>

#include "backends/cluster/pacemaker/cib_tree.h"
#include "backends/cluster/pacemaker/metadata.h"
#include "base/outcome.h"

/** The cached CIB and the requests in progress. Zero all but the loop. */
struct cib_live {
    uv_loop_t *loop;
    xmlDoc *known; /**< Without its status; or NULL. */
    uint64_t seen; /**< When it was known to be the cluster's, by uv_now(). */
    bool stale;    /**< Something has changed since then. The owner sets it. */
    bool ended;
    struct cib_job *first;
    struct metadata metadata; /**< A plan that misses an agent here is made again with it. */
};

/** The purpose of a request. */
enum cib_purpose {
    CIB_LOOK,   /**< plan() gets the present CIB. */
    CIB_TRY,    /**< The same, but the CIB may be some seconds old if plan() does not refuse. */
    CIB_CHANGE, /**< The cluster gets what plan() has changed. */
};

/** A request. */
struct cib_request {
    enum cib_purpose purpose;
    /** Work on a copy of the CIB. May be called several times; the last one counts. */
    enum outcome (*plan)(void *arg, struct cib *cib, struct error *err);
    /**
     * Called once, at once or from the loop. The error is the callee's to take or leave.
     * @param unsure The cluster may have taken the patch, though it has not said so.
     */
    void (*done)(void *arg, enum outcome outcome, bool unsure, struct error *err);
    void *arg;
};

/** Begin a request, which is copied. */
void cib_live_request(struct cib_live *live, const struct cib_request *request);

/** Forget what is known: after a change of members, its version may be that of another CIB. */
void cib_live_forget(struct cib_live *live);

/** End; requests that are on their way fail. */
void cib_live_end(struct cib_live *live);

#endif
