/*
 * Who has changed, in running, an entry that the candidate has changed, too: for the refusal of a
 * commit. A plain value of the candidate, which guards it.
 */
#ifndef NORIA_TRANSACTION_CONFLICTS_H
#define NORIA_TRANSACTION_CONFLICTS_H

#include "agent/datastore/merge.h"

/** The error-app-tag of a commit that conflicts with running. */
#define CONFLICT_APP_TAG "edit-conflict"

/** So many changes are remembered; for an older one the refusal names nobody. */
#define CONFLICT_LOG_SIZE 256

/** The last changes. Begin with {0}. */
struct conflict_log {
    struct conflict_change {
        struct entry *before, *after; /**< One reference each; one may be NULL. */
        char *author;                 /**< "olga over snmp". Owned; NULL for want of memory. */
    } changes[CONFLICT_LOG_SIZE];     /**< A ring. */
    size_t count;                     /**< Of all that were added. */
};

/**
 * Note the changes of running that concern an entry in which base and edited differ.
 * @param base NULL: note all changes.
 */
void conflict_log_add(struct conflict_log *log, const struct change_set *changes,
                      const struct snapshot *base, const struct snapshot *edited);

/** Forget all changes. */
void conflict_log_clear(struct conflict_log *log);

/** Refuse a commit for a conflict. The path has no keys that are secrets. */
void conflict_refuse(const struct conflict_log *log, const struct merge_conflict *conflict,
                     bool is_private, struct error *err);

#endif
