/*
 * Finds out whether an outage has closely followed the last commit, so that the node's status can
 * name that commit. Nothing is stored: after a restart of the agent, no commit is suspected.
 *
 * Any thread. `suspect` may be NULL, as in unit tests; the calls then do nothing.
 */
#ifndef NORIA_EVENT_SUSPECT_H
#define NORIA_EVENT_SUSPECT_H

#include "agent/event/findings.h"

/** The last commit, and the time at which each current outage began. */
struct suspect;

/** Create the state, to be freed with suspect_free(). */
struct suspect *suspect_new(void);

/** Free the state, once no other thread uses it. */
void suspect_free(struct suspect *suspect);

/**
 * Record a commit that has changed the configuration.
 * @param revision Its revision, or 0 for a rollback, which is never suspected.
 * @param applied When the engines began to apply it, from milliseconds_now().
 */
void suspect_note_commit(struct suspect *suspect, uint64_t revision, int64_t applied);

/**
 * Record the outages among the findings. Call it at each reading of the status, since some faults
 * do not say when they began.
 * @return The last commit's revision if an outage began within two minutes after it, or else 0.
 */
uint64_t suspect_review(struct suspect *suspect, const struct findings *findings);

#endif
