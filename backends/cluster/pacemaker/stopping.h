/*
 * Waits until the resources that a change removes from the CIB have stopped. Core thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_STOPPING_H
#define NORIA_CLUSTER_PACEMAKER_STOPPING_H

#include "backends/cluster/pacemaker/cib_leaving.h"
#include "backends/cluster/pacemaker/commands.h"

/**
 * A request to wait for resources to stop. The struct and everything that it points to must stay
 * valid until done() is called.
 */
struct stopping {
    struct pacemaker_commands *commands;
    /** Points to the variable that holds the latest parsed output of crm_mon. */
    struct lyd_node *const *status;
    const struct cib_leaving *leaving;
    /**
     * Called once. If the outcome is FAILED, the resources must not be removed. The callback may
     * take ownership of the contents of `err`.
     */
    void (*done)(void *arg, enum outcome outcome, struct error *err);
    void *arg;
    unsigned looks;   /**< The number of polls so far. Private to stopping.c; initialise it to 0. */
    int64_t deadline; /**< Private to stopping.c. */
};

/**
 * Start waiting. Call it after cib_leaving_mark() has marked the resources for stopping, and that
 * change has reached the live CIB.
 */
void stopping_wait(struct stopping *stopping);

#endif
