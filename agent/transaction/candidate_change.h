/*
 * How a worker changes the candidate, and running by the candidate. Any thread but the core's. For
 * this folder alone; datastore_commit() and datastore_update() of operations.h are here, too.
 */
#ifndef NORIA_TRANSACTION_CANDIDATE_CHANGE_H
#define NORIA_TRANSACTION_CANDIDATE_CHANGE_H

#include "agent/transaction/running.h"

/**
 * Change the candidate, if the asker may and no other session has locked it.
 * @param whole The maker replaces all that the candidate has.
 */
enum outcome candidate_change(struct agent *agent, const struct change_maker *maker,
                              const struct origin *origin, bool whole, struct error *err);

/** Only say whether the asker may make a change, and whether the result would be valid. */
enum outcome candidate_check_change(struct agent *agent, const struct change_maker *maker,
                                    const struct origin *origin, struct error *err);

/** Only say whether a candidate could be committed. */
enum outcome candidate_check(struct agent *agent, struct candidate *candidate,
                             const struct origin *origin, struct error *err);

/**
 * Whether a user may discard the shared candidate: changes of others take the right to make them.
 * @return REFUSED (access-denied).
 */
enum outcome candidate_check_discard(struct agent *agent, const struct origin *origin,
                                     struct error *err);

#endif
