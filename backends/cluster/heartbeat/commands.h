/*
 * Carries out operators' commands, such as standby or move, with Heartbeat's hb_standby and
 * hb_takeover.
 *
 * Heartbeat can move only two sets of resources: those that prefer this node, and those that prefer
 * the other node. Core thread.
 */
#ifndef NORIA_CLUSTER_HEARTBEAT_COMMANDS_H
#define NORIA_CLUSTER_HEARTBEAT_COMMANDS_H

#include <sys/queue.h>

#include "backends/cluster/heartbeat/watch.h"

/** The operators' commands, such as standby or move, that are in progress. */
struct heartbeat_commands {
    struct heartbeat_watch *watch;
    LIST_HEAD(, heartbeat_command) list;
};

/**
 * Start an operator's command, such as standby or move. If Heartbeat does not support the command,
 * reject it and suggest an alternative.
 */
void heartbeat_commands_begin(struct heartbeat_commands *commands,
                              const struct cluster_command *order);

/**
 * Complete the operators' commands whose resources have finished moving. Call it when Heartbeat has
 * reported a change.
 */
void heartbeat_commands_follow(struct heartbeat_commands *commands);

/** Abort all operators' commands in progress, and report them as failed. */
void heartbeat_commands_end(struct heartbeat_commands *commands);

#endif
