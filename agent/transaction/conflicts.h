/*
 * Records who has changed the parts of the running configuration that the candidate has changed
 * too, so that a conflict error can name the author. This log belongs to the candidate, which does
 * the locking.
 */
#ifndef NORIA_TRANSACTION_CONFLICTS_H
#define NORIA_TRANSACTION_CONFLICTS_H

#include "agent/datastore/merge.h"

/** The error-app-tag of a commit that conflicts with running. */
#define CONFLICT_APP_TAG "edit-conflict"

/** The number of changes that the log keeps. The error for an older change names no author. */
#define CONFLICT_LOG_SIZE 256

/**
 * The most recent changes of the running configuration, with their authors. Initialise it with {0}.
 */
struct conflict_log {
    struct conflict_change {
        /**
         * The configuration entry before and after the change. Each holds a reference. One of the
         * two may be NULL.
         */
        struct entry *before, *after;
        char *author; /**< For example "olga over snmp". Owned. NULL if it is unknown. */
    } changes[CONFLICT_LOG_SIZE]; /**< A ring buffer. */
    size_t count; /**< The total number of changes added, including overwritten ones. */
};

/**
 * Add those `changes` of the running configuration to the log that affect a configuration entry
 * which the candidate has edited, that is, an entry in which `base` and `edited` differ.
 * @param base If NULL, all changes are recorded.
 */
void conflict_log_add(struct conflict_log *log, const struct change_set *changes,
                      const struct snapshot *base, const struct snapshot *edited);

/** Forget all changes. */
void conflict_log_clear(struct conflict_log *log);

/**
 * Fill `err` with the error for a commit that conflicts with the running configuration. If the
 * conflicting node is secret, the error's path omits the list keys.
 */
void conflict_refuse(const struct conflict_log *log, const struct merge_conflict *conflict,
                     bool is_private, struct error *err);

#endif
