/*
 * Checks whether resources really run, by calling the status action of the scripts that the agent
 * has written. Heartbeat reports only which groups a node holds, and keeps reporting a group after
 * one of its resources has stopped. Core thread.
 */
#ifndef NORIA_CLUSTER_HEARTBEAT_PROBE_H
#define NORIA_CLUSTER_HEARTBEAT_PROBE_H

#include "backends/cluster/heartbeat/watch.h"

/** The state of the probe, which checks the resources one after the other, in rounds. */
struct heartbeat_probe {
    struct heartbeat_watch *watch; /**< Receives the results. */
    uv_timer_t due;          /**< The timer for the next round. The probe's owner closes it. */
    struct program *program; /**< The running program, or NULL. */
    char held[16]; /**< Which groups the node held at the last report; "" while resources move. */
    /** The resources of this round, in the form " a b " (owned), and the next one to check. */
    char *names, *next;
    /** The resources that this round has found stopped, in the form " a b ". Owned. */
    char *found;
    bool paused;
    bool suspects; /**< The last round found stopped resources. */
};

/** Initialise a zeroed probe. */
void heartbeat_probe_begin(struct heartbeat_probe *probe, struct heartbeat_watch *watch);

/** Handle a report from Heartbeat: restart the round if the node now holds other groups. */
void heartbeat_probe_follow(struct heartbeat_probe *probe);

/** Stop probing until heartbeat_probe_resume(), and free the current round. */
void heartbeat_probe_pause(struct heartbeat_probe *probe);

/** Resume probing, with a new round that starts soon. */
void heartbeat_probe_resume(struct heartbeat_probe *probe);

/**
 * Return whether a ResourceManager process other than the probe's own is running. Heartbeat may
 * have started it, or an earlier run of the agent may have left it.
 */
bool heartbeat_is_running(const struct heartbeat_probe *probe);

#endif
