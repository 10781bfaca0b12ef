/*
 * Taking back the first commit that has nodes: corosync's files become as they were, and a cluster
 * that the commit has started is stopped. Later commits have a former configuration to return to.
 *
 * Core thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_NODES_UNDO_H
#define NORIA_CLUSTER_PACEMAKER_NODES_UNDO_H

#include <stdbool.h>
#include <stddef.h>
#include <uv.h>

#include "agent/program/generated_file.h"
#include "base/outcome.h"

struct program;

/** Files of corosync, in its folder. */
#define NODES_FOLDER "/etc/corosync"
#define NODES_CONF "corosync.conf"
#define NODES_KEPT NODES_CONF ".kept" /**< What somebody else has written. */
#define NODES_KEY "authkey"

/** How it was before that commit. Zeroed: nothing is known. */
struct nodes_undo {
    bool started; /**< The commit has started corosync. */
    struct saved_file conf, key, kept;
};

/** Save corosync's present files. */
void nodes_undo_note(struct nodes_undo *undo);

/**
 * Take the commit back.
 * @param manager Where a pacemakerd that the agent has started is kept.
 * @param done Called once, at once or from the loop.
 */
void nodes_undo_run(struct nodes_undo *undo, uv_loop_t *loop, struct program **manager,
                    void (*done)(void *arg, enum outcome outcome, struct error *err), void *arg);

/** Free what is kept. */
void nodes_undo_clear(struct nodes_undo *undo);

#endif
