/*
 * Having Heartbeat hold the configuration: its files are written, it is started or reloaded, and
 * groups that are new or gone are started or stopped. Core thread.
 */
#ifndef NORIA_CLUSTER_HEARTBEAT_CONFIGURE_H
#define NORIA_CLUSTER_HEARTBEAT_CONFIGURE_H

#include "backends/cluster/heartbeat/check.h"
#include "backends/cluster/model/peers.h"

/** The files before the first commit for Heartbeat. Zeroed: unknown. */
struct heartbeat_undo {
    bool started;                  /**< The commit has started Heartbeat. */
    bool stopped;                  /**< The commit has left Heartbeat stopped. */
    char *former[HEARTBEAT_FILES]; /**< What was in the files; NULL: there was none. Owned. */
};

/** Free what is kept. */
void heartbeat_undo_clear(struct heartbeat_undo *undo);

/** Refuse a change that would have both nodes run the same resources. */
enum outcome heartbeat_review(const struct heartbeat_watch *watch, const struct change_set *changes,
                              struct cluster_peers peers, bool unconfirmed, struct error *err);

/**
 * Carry a change out, or back, as struct cluster_engine has it.
 * @param undo Outlives the watch.
 * @param interrupted As in struct cluster_review.
 */
void heartbeat_configure(const struct heartbeat_watch *watch, struct heartbeat_undo *undo,
                         const struct change_set *changes, struct cluster_peers peers, bool back,
                         bool interrupted,
                         void (*done)(void *arg, enum outcome outcome, struct error *err),
                         void *arg);

#endif
