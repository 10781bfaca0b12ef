/*
 * Records who has changed those entries of running that the candidate has changed too, so that a
 * conflict error can name the author. The log belongs to the candidate, which does the locking.
 */
#ifndef NORIA_TRANSACTION_CONFLICTS_H
#define NORIA_TRANSACTION_CONFLICTS_H

#include "agent/datastore/merge.h"

/** The error-app-tag of a commit that conflicts with running. */
#define CONFLICT_APP_TAG "edit-conflict"

/** The number of changes that the log keeps. The error for an older change names no author. */
#define CONFLICT_LOG_SIZE 256

/** The most recent changes of running. Initialise it with {0}. */
struct conflict_log {
    struct conflict_change {
        struct entry *before, *after; /**< Each holds a reference. One of them may be NULL. */
        char *author; /**< For example "olga over snmp". Owned. NULL if memory ran out. */
    } changes[CONFLICT_LOG_SIZE]; /**< A ring buffer. */
    size_t count; /**< The total number of changes added, including overwritten ones. */
};

/**
 * Record the changes of running that affect an entry in which `base` and `edited` differ.
 * @param base If NULL, all changes are recorded.
 */
void conflict_log_add(struct conflict_log *log, const struct change_set *changes,
                      const struct snapshot *base, const struct snapshot *edited);

/** Forget all changes. */
void conflict_log_clear(struct conflict_log *log);

/**
 * Fill `err` with the refusal of a commit that has a conflict. The error's path contains no secret
 * keys.
 */
void conflict_refuse(const struct conflict_log *log, const struct merge_conflict *conflict,
                     bool is_private, struct error *err);

#endif
