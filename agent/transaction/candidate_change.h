/*
 * Edits and commits of the candidate, which run on the thread of the client's request. Any thread
 * except the core thread. Only agent/transaction uses this header. candidate_change.c also
 * implements datastore_commit() and datastore_update() of operations.h.
 */
#ifndef NORIA_TRANSACTION_CANDIDATE_CHANGE_H
#define NORIA_TRANSACTION_CANDIDATE_CHANGE_H

#include "agent/transaction/running.h"

/**
 * Change the candidate, if the requester has the access rights and no other session has locked it.
 * @param whole Whether `maker` replaces the candidate's whole content.
 */
enum outcome candidate_change(struct agent *agent, const struct change_maker *maker,
                              const struct origin *origin, bool whole, struct error *err);

/**
 * Check that the requester may make a change to the candidate, and that the result would be valid.
 * Nothing is changed.
 */
enum outcome candidate_check_change(struct agent *agent, const struct change_maker *maker,
                                    const struct origin *origin, struct error *err);

/** Check that a candidate could be committed, without committing it. */
enum outcome candidate_check(struct agent *agent, struct candidate *candidate,
                             const struct origin *origin, struct error *err);

/**
 * Check that a user may discard the shared candidate. Discarding other users' changes requires the
 * right to make those changes.
 * @return REFUSED with access-denied if the user lacks that right.
 */
enum outcome candidate_check_discard(struct agent *agent, const struct origin *origin,
                                     struct error *err);

#endif
