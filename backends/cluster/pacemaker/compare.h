/*
 * Comparing the cluster with a configuration: corosync.conf, and the CIB. Nothing is changed.
 *
 * What the configuration does not have is somebody else's, and no difference.
 *
 * Core thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_COMPARE_H
#define NORIA_CLUSTER_PACEMAKER_COMPARE_H

#include "backends/cluster/model/engine.h"
#include "backends/cluster/pacemaker/live.h"

/** A comparison. Zeroed: none is on its way. */
struct comparison {
    const struct schema *schema;
    struct cib_live *live;
    struct cluster_check check; /**< Its snapshot is referenced. */
    int64_t begun;              /**< By milliseconds_now(). */
    size_t count;               /**< Of the differences. */
    char text[768];             /**< Those that are named. */
    bool watchdog;              /**< The CIB that was seen last fences by a watchdog. */
    long long first_end;        /**< Of the timed orders in that CIB, in seconds; or 0. */
};

/**
 * Begin one; as compare() of struct cluster_engine. It ends with the end of the live CIB.
 * @param live NULL: pacemaker does not run here, and its part is left out.
 * @param always Look at the CIB also where nothing of it is configured.
 */
void compare_begin(struct comparison *comparison, const struct schema *schema,
                   struct cib_live *live, const struct cluster_check *check, bool always);

#endif
