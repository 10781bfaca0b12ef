/*
 * Operators' orders, carried out by a patch of the CIB, or by pacemaker's tools with a time limit.
 *
 * Core thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_COMMANDS_H
#define NORIA_CLUSTER_PACEMAKER_COMMANDS_H

#include "agent/program/queue.h"
#include "backends/cluster/model/engine.h"
#include "backends/cluster/pacemaker/live.h"

/** The orders that are on their way. */
struct pacemaker_commands {
    uv_loop_t *loop;
    struct cib_live *live;
    struct command_runner runner; /**< Set up by the first order. */
    struct pacemaker_command *first;
    /**
     * An order was carried out.
     * @return The number that pacemaker_commands_answer() is to have at least before it is
     * answered.
     */
    unsigned (*carried_out)(void *arg);
    void *arg;
};

/** Begin one. */
void pacemaker_commands_begin(struct pacemaker_commands *commands,
                              const struct cluster_command *order);

/** The state is as new as a number says: answer those that waited for it. */
void pacemaker_commands_answer(struct pacemaker_commands *commands, unsigned number);

/** End all that are on their way; they fail. The live CIB has to have ended before. */
void pacemaker_commands_end(struct pacemaker_commands *commands);

#endif
