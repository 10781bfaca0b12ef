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
 * Makes each change like running_change(), but with the settings of commit-policy, or the terms
 * that override them. A change that is rolled back is REFUSED with the tag WATCH_HARMFUL.
 */
extern const struct running_watcher watch_commits;

#endif
