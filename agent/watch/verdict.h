/*
 * Turns the evidence from before and after a commit (agent/readiness/evidence.h) into an answer for
 * each service, and lets service_evidence_decide() decide. Pure functions. Any thread.
 */
#ifndef NORIA_WATCH_VERDICT_H
#define NORIA_WATCH_VERDICT_H

#include "agent/readiness/evidence.h"
#include "agent/watch/scope.h"

/** The last limit of a watch. What is still open then was not seen, and the commit stays. */
#define WATCH_LIMIT_MS 600000

/** The state of one watch. It owns all but `scope`. */
struct watch_trial {
    const struct watch_scope *scope;
    struct evidence *before; /**< The evidence before the commit. */
    json_t *former;          /**< For the new path of each renamed object, the old path. */
    json_t *since; /**< For each open answer, the age of the watch when it first had that state. */
    /** With DECISION_GO_BACK, the path of the harmed object or "". */
    char *object;
    /** With DECISION_GO_BACK, the harm. With DECISION_DONE, what was not seen, or NULL. */
    char *text;
};

/** Begin a watch. It takes `before` over, and borrows the scope. */
struct watch_trial watch_trial_begin(const struct watch_scope *scope, struct evidence *before);

/** Compare the present evidence with that from before the commit, which is `age_ms` old. */
enum decision_step watch_judge(struct watch_trial *trial, const struct evidence *now,
                               int64_t age_ms);

/** Whether no object in the scope has a worse fault in the evidence `now` than before the commit.
 */
bool watch_has_recovered(const struct watch_trial *trial, const struct evidence *now);

/** Free what a watch owns. */
void watch_trial_clear(struct watch_trial *trial);

#endif
