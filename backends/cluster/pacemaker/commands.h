/*
 * Carries out operators' commands, such as standby or move, either by patching the CIB or by
 * running pacemaker's tools with a time limit.
 *
 * Core thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_COMMANDS_H
#define NORIA_CLUSTER_PACEMAKER_COMMANDS_H

#include <sys/queue.h>

#include "agent/program/queue.h"
#include "backends/cluster/model/engine.h"
#include "backends/cluster/pacemaker/live.h"

/** The list of operators' commands, such as standby or move, that are in progress. */
struct pacemaker_commands {
    uv_loop_t *loop;
    struct cib_live *live;
    struct command_runner runner; /**< Initialised when the first command arrives. */
    LIST_HEAD(, pacemaker_command) list;
    /**
     * Called when an operator's command has been carried out.
     * @return A sequence number. The command gets its reply once pacemaker_commands_answer() is
     *     called with this number or a higher one.
     */
    unsigned (*carried_out)(void *arg);
    void *arg;
};

/** Start carrying out an operator's command, such as standby or move. */
void pacemaker_commands_begin(struct pacemaker_commands *commands,
                              const struct cluster_command *order);

/**
 * Report that the cluster state is up to date as of the sequence number `number` from
 * carried_out(). The operators' commands that were waiting for that state get their replies.
 */
void pacemaker_commands_answer(struct pacemaker_commands *commands, unsigned number);

/** Fail all pending operators' commands. `commands->live` must have been ended before this call. */
void pacemaker_commands_end(struct pacemaker_commands *commands);

#endif
