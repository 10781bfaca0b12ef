/*
 * Decides whether a commit has made a service worse, from the evidence before and after it
 * (agent/readiness/evidence.h). Pure functions. Any thread.
 */
#ifndef NORIA_WATCH_VERDICT_H
#define NORIA_WATCH_VERDICT_H

#include "agent/watch/scope.h"

/** The longest time after which watch_judge() still says WATCH_OPEN. */
#define WATCH_LIMIT_MS 90000

/** The result of one look at the evidence. */
enum watch_verdict { WATCH_GOOD, WATCH_OPEN, WATCH_HARM };

/** The state of one watch. */
struct watch_trial {
    const struct watch_scope *scope; /**< Borrowed. */
    const json_t *before;            /**< The evidence before the commit. Borrowed. */
    int64_t age_ms;                  /**< The time since the commit. */
    /** The age at which two VRRP masters were first seen, or 0 while there is one. */
    int64_t doubled_at;
    /** With WATCH_HARM, the path of the harmed object or "", and a sentence. The caller frees both.
     */
    char *object, *harm;
};

/** Compare the present evidence with that from before the commit. */
enum watch_verdict watch_judge(struct watch_trial *trial, const json_t *now);

#endif
