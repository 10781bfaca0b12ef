/*
 * The candidate datastore: edits, and the running configuration that they began from. Any thread.
 *
 * The candidate follows running in every node that it has not changed itself. Where both have
 * changed a node, the candidate shows its own value, and its commit is refused (datastore/merge.h).
 * A pinned candidate shows running as it was then; only its commit sees the present one.
 */
#ifndef NORIA_TRANSACTION_CANDIDATE_H
#define NORIA_TRANSACTION_CANDIDATE_H

#include "agent/transaction/operations.h"

struct candidate;
struct private_candidates;

/** The edits of a candidate at one moment. End with candidate_edits_clear(). */
struct candidate_edits {
    struct snapshot *base;       /**< What they began from. One reference. */
    struct snapshot *edited;     /**< The edited configuration; NULL: no edits. One reference. */
    enum rollback_kind rollback; /**< Whether it is an old revision, or was made from one. */
};

/** Give the references back. */
void candidate_edits_clear(struct candidate_edits *edits);

/** The present running configuration with edits. @return One reference; never NULL. */
struct snapshot *candidate_edits_on_running(struct agent *agent,
                                            const struct candidate_edits *edits);

/** Make later edits on top of earlier ones. Where they conflict, the later ones win. */
void candidate_edits_append(struct candidate_edits *edits, const struct candidate_edits *later);

/** Make the shared candidate, without edits. Core thread. @return NULL for want of memory. */
struct candidate *candidate_new(struct agent *agent);

/** Make a private one (private_candidates.h). @return NULL for want of memory. */
struct candidate *candidate_new_private(struct agent *agent);

/** Free it; NULL is legal. The shared one: on the core thread, before the queue of transactions. */
void candidate_free(struct candidate *candidate);

/** The private candidates beside the shared one. Borrowed. */
struct private_candidates *candidate_privates(const struct candidate *shared);

/** Whether it is a private one. */
bool candidate_is_private(const struct candidate *candidate);

/** What the candidate shows: running with the edits. @return One reference; never NULL. */
struct snapshot *candidate_show(struct candidate *candidate);

/** Whether the edits change what it shows. */
bool candidate_differs(struct candidate *candidate);

/** Stop following running, from its present revision on. */
void candidate_pin(struct candidate *candidate);

/** Move the pin to the present revision of running, if there is a pin. */
void candidate_move_pin(struct candidate *candidate);

/** Follow running again. */
void candidate_unpin(struct candidate *candidate);

/* A private candidate; the thread of its session. */

/** Pin it to a revision of running, and replace its edits by what it is to show. Both borrowed. */
void candidate_rebase(struct candidate *candidate, const struct snapshot *running,
                      const struct snapshot *shown);

/** Put the edits of a commit that was taken back below its own, and pin it to their base. */
void candidate_take_back(struct candidate *candidate, const struct candidate_edits *tried,
                         const char *user);

/** Whether it has edits from candidate_take_back(), and has not been without edits since. */
bool candidate_has_taken_back(const struct candidate *candidate);

/* Edits. */

/**
 * Begin an edit; other edits wait until candidate_end().
 * @param whole The edit replaces all. That ends every conflict of the shared candidate.
 * @param[out] begun Its member edited is what is to be edited, and never NULL.
 */
void candidate_begin(struct candidate *candidate, bool whole, struct candidate_edits *begun);

/**
 * End an edit. A candidate that equals running afterwards has no edits.
 * @param begun Cleared.
 * @param edited What the edit has made; taken. NULL leaves the candidate as it was.
 * @param origin Who made it, and whether it is an old revision.
 */
void candidate_end(struct candidate *candidate, struct candidate_edits *begun,
                   struct snapshot *edited, const struct origin *origin);

/** Drop all edits. */
void candidate_discard(struct candidate *candidate);

/** Remember the present edits for candidate_revert(), until a commit or a discard. */
void candidate_save(struct candidate *candidate);

/** Go back to the saved edits; if none are saved, drop all. */
void candidate_revert(struct candidate *candidate);

/** Somebody whose edits may be in the candidate. */
struct candidate_editor {
    char *user;   /**< Login name. */
    int64_t last; /**< The last edit, in nanoseconds since 1970 UTC. */
};

/** All of them. @return How many; the array, and each name, are to be freed. */
size_t candidate_editors(struct candidate *candidate, struct candidate_editor **editors);

/** Whether a user is among them. */
bool candidate_has_editor(struct candidate *candidate, const char *user);

/** Whether somebody other than a user is among them. */
bool candidate_has_other_editor(struct candidate *candidate, const char *user);

/* Commits. */

/** The present edits. */
void candidate_get(struct candidate *candidate, struct candidate_edits *edits);

/** candidate_get() for a commit; other commits wait until candidate_end_commit(), edits do not. */
void candidate_begin_commit(struct candidate *candidate, struct candidate_edits *edits);

/**
 * End a commit, on the thread that began it. Edits that were made meanwhile stay.
 * @param committed Whether running has the edits now.
 */
void candidate_end_commit(struct candidate *candidate, bool committed);

/**
 * Make edits on top of a newer running configuration.
 * @param[out] merged With one reference, if DONE.
 * @param[out] conflict Refused with the node and who has changed it, if the two conflict.
 * @return DONE, also with a conflict; FAILED for want of memory.
 */
enum outcome candidate_merge(struct candidate *candidate, const struct candidate_edits *edits,
                             const struct snapshot *running, struct snapshot **merged,
                             struct error *conflict, struct error *err);

#endif
