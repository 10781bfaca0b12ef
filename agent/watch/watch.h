/*
 * A watched commit is a confirmed commit that the agent itself confirms or cancels, by what the
 * services do. It runs on the thread of the client's request, which goes on if the client leaves.
 */
#ifndef NORIA_WATCH_WATCH_H
#define NORIA_WATCH_WATCH_H

#include "agent/transaction/running.h"

/** The error-app-tag of a commit that would have made a service worse. */
#define WATCH_HARMFUL "harmful"

/**
 * Like running_change(), but with the settings of commit-policy, or the terms that override them.
 * Any change first waits for the end of another watch. Any thread except the core thread.
 * @return REFUSED with the tag WATCH_HARMFUL if the change was rolled back, now or just before.
 */
enum outcome watch_change(struct agent *agent, const struct change_maker *maker,
                          const struct origin *origin, const struct commit_terms *terms,
                          bool nothing_new, struct error *err);

#endif
