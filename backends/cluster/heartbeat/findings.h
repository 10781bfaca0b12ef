/*
 * Decides what the status checks of both nodes say about each resource. Heartbeat itself reports
 * only which node holds a group. The functions are pure, apart from their arguments. Any thread.
 */
#ifndef NORIA_CLUSTER_HEARTBEAT_FINDINGS_H
#define NORIA_CLUSTER_HEARTBEAT_FINDINGS_H

#include "backends/cluster/model/state.h"

/** How long a resource may say "stopped" after a start that has reported no failure. */
#define HEARTBEAT_LATE_STATUS_MS 30000

/** What a node knows of a resource on itself. The values are part of the group's protocol. */
enum heartbeat_finding {
    FOUND_NOTHING, /**< There is no result yet, or the other node tells none. */
    /* The node does not hold the group. */
    FOUND_IDLE,
    FOUND_STRAY,         /**< The group runs nevertheless. */
    FOUND_PERHAPS_STRAY, /**< Only a part of the group runs, or the script may be wrong. */
    /* The node holds the group. */
    FOUND_STARTING,
    FOUND_FAILED,
    FOUND_STARTED,
    FOUND_DOUBTED,   /**< The status has not passed, but the script may be wrong. */
    FOUND_UNCHECKED, /**< The same for a script that the agent has not written. */
};

/** A resource of haresources. It owns its strings. */
struct heartbeat_resource {
    char *name, *group;
    enum heartbeat_finding own, peer;
    /** The answer of its script in this pass. */
    enum heartbeat_status { STATUS_NONE, STATUS_STOPPED, STATUS_RUNNING } status;
    /** Where it was last started, unless it has failed there since. */
    enum { RAN_NOWHERE, RAN_HERE, RAN_THERE } ran;
    int64_t stopped_since; /**< The time of the first pass in a row that found it stopped, or 0. */
    bool held;             /**< This node holds its group. */
    bool written;          /**< The agent has written its script. */
    bool standard;         /**< Its status comes from an OCF agent or from systemd. */
    bool has_stopped;      /**< Its status has said "stopped" here, so "running" is no guess. */
    bool has_run;          /**< Its status has passed on a holder, so "stopped" is no guess. */
};

/** The resources, in the order of haresources. A zeroed struct is empty. */
struct heartbeat_findings {
    struct heartbeat_resource *resources;
    size_t count, room;
};

/** The circumstances at the end of a pass over the resources. */
struct heartbeat_pass {
    int64_t now;
    bool busy;         /**< ResourceManager starts or stops a group. */
    bool start_failed; /**< ResourceManager has failed to start some group in the last 30 s. */
};

/** Return the resource with a name, or NULL. */
struct heartbeat_resource *heartbeat_findings_get(const struct heartbeat_findings *findings,
                                                  const char *name);

/**
 * Remove each resource whose name stands in several groups, as MailTo may. Its status cannot tell
 * those groups apart, so it counts as started on each holder.
 */
void heartbeat_findings_drop_repeated(struct heartbeat_findings *findings);

/** Give each resource of a group a new finding. `group` is the name of its first resource. */
void heartbeat_findings_set(struct heartbeat_findings *findings, const char *group,
                            enum heartbeat_finding finding);

/** Derive each resource's `own` from its `status`. Return whether any finding has changed. */
bool heartbeat_findings_conclude(struct heartbeat_findings *findings, struct heartbeat_pass pass);

/**
 * Correct a state in which each resource counts as started on its holder. While resources move,
 * only starts and failures count. The function also updates each resource's `ran` and `has_run`.
 */
void heartbeat_findings_apply(struct heartbeat_findings *findings, struct cluster_state *state);

/** Free the resources, and leave the struct empty. */
void heartbeat_findings_clear(struct heartbeat_findings *findings);

#endif
