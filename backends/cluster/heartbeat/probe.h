/*
 * Checks whether resources really run, by calling the status action of their scripts. findings.h
 * judges the answers. If Heartbeat has taken a group over without starting it, the check asks for
 * that start, once. Core thread.
 */
#ifndef NORIA_CLUSTER_HEARTBEAT_PROBE_H
#define NORIA_CLUSTER_HEARTBEAT_PROBE_H

#include "backends/cluster/heartbeat/watch.h"

/**
 * The state of the periodic status check of Heartbeat's resources. Each pass checks the resources
 * one after the other.
 */
struct heartbeat_probe {
    struct heartbeat_watch *watch; /**< Receives the results. */
    /** The timer for the next pass over the resources. The owner of this struct frees it. */
    uv_timer_t *due;
    struct program *program; /**< The running program, or NULL. */
    /**
     * Which groups this node owned at Heartbeat's last report, such as "all" or "local". It is ""
     * while resources move.
     */
    char held[16];
    /**
     * The resources to check in this pass, in the form " a b " (owned), and the next one to check.
     */
    char *names, *next;
    bool paused;
    bool requests; /**< This pass has Heartbeat start the groups in `names`, and checks nothing. */
};

/** Initialise the periodic status check of resources. `probe` must be zeroed. */
void heartbeat_probe_begin(struct heartbeat_probe *probe, struct heartbeat_watch *watch);

/**
 * Handle a report from Heartbeat. If the set of groups that this node owns has changed, restart the
 * status check of its resources.
 */
void heartbeat_probe_follow(struct heartbeat_probe *probe);

/**
 * Stop checking the resources' status until heartbeat_probe_resume(), and abort the pass in
 * progress.
 */
void heartbeat_probe_pause(struct heartbeat_probe *probe);

/** Resume checking the resources' status. A new pass starts at once. */
void heartbeat_probe_resume(struct heartbeat_probe *probe);

/**
 * Return what the processes of ResourceManager do now, apart from the status check of `probe`.
 * Heartbeat may have started them, or an earlier run of the agent may have left them behind.
 */
struct heartbeat_pass heartbeat_probe_look(const struct heartbeat_probe *probe);

#endif
