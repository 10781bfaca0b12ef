/*
 * Asking the scripts that the agent has written whether their resources run. Heartbeat only tells
 * which groups a node holds, and goes on saying so when one has stopped. Core thread.
 */
#ifndef NORIA_CLUSTER_HEARTBEAT_PROBE_H
#define NORIA_CLUSTER_HEARTBEAT_PROBE_H

#include "backends/cluster/heartbeat/watch.h"

/** The probe. It asks for one resource after the other, in rounds. */
struct heartbeat_probe {
    struct heartbeat_watch *watch; /**< Gets what is found. */
    uv_timer_t due;                /**< Of the next round. The owner closes it. */
    struct program *program;       /**< The running program, or NULL. */
    char held[16];                 /**< What the node held at the last report; "": it moves. */
    char *names, *next;            /**< Of this round, as " a b "; the next one in it. Owned. */
    char *found;                   /**< Those of this round that do not run, likewise. Owned. */
    bool paused;
    bool suspects; /**< The last round has found some. */
};

/** Begin with a zeroed probe. */
void heartbeat_probe_begin(struct heartbeat_probe *probe, struct heartbeat_watch *watch);

/** Heartbeat has said something: begin anew if the node holds other groups now. */
void heartbeat_probe_follow(struct heartbeat_probe *probe);

/** Ask nothing until heartbeat_probe_resume(), and free all. */
void heartbeat_probe_pause(struct heartbeat_probe *probe);

/** Begin a round soon. */
void heartbeat_probe_resume(struct heartbeat_probe *probe);

/**
 * Whether a ResourceManager other than the probe's runs, started by Heartbeat or left by an earlier
 * agent.
 */
bool heartbeat_is_running(const struct heartbeat_probe *probe);

#endif
