/*
 * What the agent and noria-checks say to each other, as messages (ipc.h).
 *
 * The agent numbers the checks, and all runs, so that it recognises a result that comes too late.
 */
#ifndef NORIA_HEALTH_CHILD_MESSAGES_H
#define NORIA_HEALTH_CHILD_MESSAGES_H

/** Kinds of messages. */
enum child_message {
    /** Number: the check. Texts: checker, address, port, address and port to come from (or ""),
     * interface (or ""), time-out in milliseconds, how many of them the result of a run may wait
     * that is not awaited and tells nothing new, the checker's container as XML. */
    CHILD_CHECK = 1,
    CHILD_FORGET, /**< Number: the check. */
    CHILD_CANCEL, /**< Number: the check. */
    CHILD_RUN,    /**< Texts: "CHECK RUN AWAITED", as many as fit; the last one is 0 or 1. */
    /** From noria-checks. Two texts for each run: CHILD_RESULT_FORMAT, and what went wrong or "".
     */
    CHILD_RESULTS,
};

/** Check, run, enum check_ending, weight, adjust, microseconds, enum child_flag. */
#define CHILD_RESULT_FORMAT "%u %u %d %d %d %llu %d"
#define CHILD_RESULT_FIELDS 7

/** What else is known of a run. */
enum child_flag {
    CHILD_UNHEARD = 1, /**< check_job.unheard */
    CHILD_REFUSED = 2, /**< check_job.refused */
    CHILD_CROWDED = 4, /**< check_crowded() was called. */
    CHILD_HAS_ERROR = 8,
};

#endif
