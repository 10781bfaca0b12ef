/*
 * Private candidates (draft-ietf-netconf-privcand): which session has one, and their limits.
 *
 * A private candidate is a candidate (candidate.h) that is pinned from its first use until its
 * commit, and has a lock of its own. What takes a session runs on that session's thread, unless it
 * says otherwise.
 */
#ifndef NORIA_TRANSACTION_PRIVATE_CANDIDATES_H
#define NORIA_TRANSACTION_PRIVATE_CANDIDATES_H

#include "agent/datastore/merge.h"
#include "agent/transaction/candidate.h"

struct private_candidates;
struct transaction_request;

/** Make the empty set, which the shared candidate owns. @return NULL for want of memory. */
struct private_candidates *private_candidates_new(void);

/** Free it, when all sessions have ended; NULL is legal. */
void private_candidates_free(struct private_candidates *all);

/** Give a session a private candidate, until private_candidate_close(). @return false: no memory.
 */
bool private_candidate_open(struct agent *agent, uint32_t session, const char *user);

/** Drop a session's private candidate with its edits, if it has one. */
void private_candidate_close(struct agent *agent, uint32_t session);

/** The candidate of a session: its private one, or else the shared one. Borrowed. */
struct candidate *candidate_of(struct agent *agent, uint32_t session);

/**
 * candidate_of() for a read or an edit, which pins a private candidate.
 * @return REFUSED (resource-denied) if there are too many.
 */
enum outcome candidate_enter(struct agent *agent, uint32_t session, struct candidate **candidate,
                             struct error *err);

/** The locks that hold for a session's use of a datastore. Borrowed. */
struct datastore_locks *locks_of(struct agent *agent, enum datastore datastore, uint32_t session);

/** Unpin a session's private candidate, if it has one. It has no edits; its next use begins anew.
 */
void private_candidate_release(struct agent *agent, uint32_t session);

/**
 * Whether a session's private candidate may become so large. One that shrinks always may.
 * @param begun As candidate_begin() has given it.
 * @return REFUSED (too-big).
 */
enum outcome private_candidate_check_size(struct agent *agent, const struct candidate_edits *begun,
                                          const struct snapshot *edited, struct error *err);

/**
 * What a commit by a session would make of running. Any thread, also after the session's end.
 * @param[out] rollback Whether that is an old revision; may be NULL.
 * @return One reference; never NULL.
 */
struct snapshot *candidate_preview(struct agent *agent, uint32_t session,
                                   enum rollback_kind *rollback);

/** How private candidates are used. */
struct private_usage {
    uint32_t count; /**< Those that are pinned. */
    /** Refusals since the agent's start, by limit. */
    uint32_t too_many, too_many_of_user, too_big;
};

/** Any thread. */
struct private_usage private_candidates_usage(struct agent *agent);

/* Conflicts. */

/** Note who has changed running. Core thread. */
void private_candidates_note(struct private_candidates *all, const struct change_set *changes);

/** Refuse a commit or an update of a private candidate for a conflict. Any thread. */
void private_candidates_refuse(struct private_candidates *all,
                               const struct merge_conflict *conflict, struct error *err);

/* Confirmed commits: the edits of one that is taken back return to their private candidate. */

/** A session's commit is on trial now. Core thread. */
void private_candidates_on_trial(struct agent *agent, const struct transaction_request *request);

/**
 * The trial is over. Core thread.
 * @param canceller The session that has asked for the rollback, or 0.
 */
void private_candidates_trial_ended(struct agent *agent, bool taken_back, uint32_t canceller);

/**
 * Refuse, once, a commit that its session may take for a confirmation, while it would make again
 * what was taken back without that session's asking.
 */
enum outcome private_candidate_check_aware(struct agent *agent, uint32_t session,
                                           struct error *err);

#endif
