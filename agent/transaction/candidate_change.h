/*
 * How a worker changes the candidate, and running by the candidate. Any thread but the core's. For
 * this folder alone; datastore_commit() of operations.h is here, too.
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

/** Only say whether the candidate could be committed. */
enum outcome candidate_check(struct agent *agent, const struct origin *origin, struct error *err);

/**
 * Whether a user may discard the candidate: changes of others take the right to make them.
 * @return REFUSED (access-denied).
 */
enum outcome candidate_check_discard(struct agent *agent, const struct origin *origin,
                                     struct error *err);

#endif
