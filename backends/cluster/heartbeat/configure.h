/*
 * Applies the configuration to Heartbeat: writes its files, starts or reloads it, starts new
 * resource groups, and stops removed ones. Core thread.
 */
#ifndef NORIA_CLUSTER_HEARTBEAT_CONFIGURE_H
#define NORIA_CLUSTER_HEARTBEAT_CONFIGURE_H

#include "backends/cluster/heartbeat/check.h"
#include "backends/cluster/model/peers.h"

/**
 * Heartbeat's state and files from before the first commit that configured it, kept for rolling
 * that commit back. A zeroed struct means that the earlier state is unknown.
 */
struct heartbeat_undo {
    bool started; /**< The commit has started Heartbeat. */
    bool stopped; /**< The commit has left Heartbeat stopped. */
    /** The previous text of each file, or NULL if it did not exist. Owned. */
    char *former[HEARTBEAT_FILES];
};

/** Free the saved files, and zero the struct. */
void heartbeat_undo_clear(struct heartbeat_undo *undo);

/** Refuse a change that would make both nodes run the same resources. */
enum outcome heartbeat_review(const struct heartbeat_watch *watch, const struct change_set *changes,
                              struct cluster_peers peers, bool unconfirmed, struct error *err);

/**
 * Apply a change, or revert it if `back` is set. This implements `configure` of struct
 * cluster_engine.
 * @param undo Must outlive `watch`.
 * @param interrupted True if the change reverts a commit that an earlier run of the agent has
 *     applied, perhaps only in part (struct cluster_review).
 */
void heartbeat_configure(const struct heartbeat_watch *watch, struct heartbeat_undo *undo,
                         const struct change_set *changes, struct cluster_peers peers, bool back,
                         bool interrupted,
                         void (*done)(void *arg, enum outcome outcome, struct error *err),
                         void *arg);

#endif
