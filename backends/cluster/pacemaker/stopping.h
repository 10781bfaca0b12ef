/*
 * Waiting until the resources that leave the CIB have stopped. Core thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_STOPPING_H
#define NORIA_CLUSTER_PACEMAKER_STOPPING_H

#include "backends/cluster/pacemaker/cib_leaving.h"
#include "backends/cluster/pacemaker/commands.h"

/** One wait. It and all that it points to live until done() is called. */
struct stopping {
    struct pacemaker_commands *commands;
    struct lyd_node *const *status; /**< Where the engine keeps the last answer of crm_mon. */
    const struct cib_leaving *leaving;
    /** Called once. FAILED: the resources must not be removed. The error is the callee's to take.
     */
    void (*done)(void *arg, enum outcome outcome, struct error *err);
    void *arg;
    unsigned looks;   /**< For stopping.c; begins as 0. */
    int64_t deadline; /**< For stopping.c. */
};

/** Begin to wait, once the CIB has the marks. */
void stopping_wait(struct stopping *stopping);

#endif
