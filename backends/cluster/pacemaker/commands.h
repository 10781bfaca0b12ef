/*
 * Carries out operators' orders, either by patching the CIB or by running pacemaker's tools with a
 * time limit.
 *
 * Core thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_COMMANDS_H
#define NORIA_CLUSTER_PACEMAKER_COMMANDS_H

#include "agent/program/queue.h"
#include "backends/cluster/model/engine.h"
#include "backends/cluster/pacemaker/live.h"

/** The list of pending orders. */
struct pacemaker_commands {
    uv_loop_t *loop;
    struct cib_live *live;
    struct command_runner runner; /**< Initialised when the first order arrives. */
    struct pacemaker_command *first;
    /**
     * Called when an order has been carried out.
     * @return A sequence number. The order gets its reply once pacemaker_commands_answer() is
     *     called with this number or a higher one.
     */
    unsigned (*carried_out)(void *arg);
    void *arg;
};

/** Start carrying out an order. */
void pacemaker_commands_begin(struct pacemaker_commands *commands,
                              const struct cluster_command *order);

/**
 * Report that the cluster state is up to date as of a sequence number, and reply to the orders that
 * were waiting for it.
 */
void pacemaker_commands_answer(struct pacemaker_commands *commands, unsigned number);

/** Fail all pending orders. The struct cib_live must be ended before this call. */
void pacemaker_commands_end(struct pacemaker_commands *commands);

#endif
