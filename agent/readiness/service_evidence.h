/*
 * Decides whether a change of services has succeeded, by two laws:
 *
 * 1. Success needs evidence. Each service was seen to work, apart from its earlier faults.
 * 2. Going back must help. A service has failed, and it would do better where it was.
 *
 * The functions are pure. Any thread. Times are those of milliseconds_now().
 */
#ifndef NORIA_READINESS_SERVICE_EVIDENCE_H
#define NORIA_READINESS_SERVICE_EVIDENCE_H

#include "agent/readiness/faults.h"

/** The deadline of a wait that its engine ends, as by the timeout of a start. */
#define ENGINE_DECIDES INT64_MAX

/** How long a service is awaited while no engine works on it, so that no setting gives a time. */
#define SERVICE_IDLE_MS 30000

/** The answer to "does this service work here?" {0} says that it does. */
struct answer {
    enum answer_state {
        ANSWER_WORKS,
        ANSWER_STARTING, /**< A step towards the service is under way. It fails at the deadline. */
        ANSWER_FAILED,
        ANSWER_STOPPED, /**< Nothing is under way. That is a failure at the deadline. */
        ANSWER_UNKNOWN, /**< Nothing has failed, but a proof lacks. The deadline ends the wait. */
    } state;
    struct faults faults; /**< What has failed or is not proven. */
    int64_t deadline;
    const char *reason; /**< Says what lacks. Borrowed; may be NULL. */
};

/** What is known of one service. */
struct service_evidence {
    struct answer before;   /**< The service before the change. Only `faults` counts. */
    struct answer now;      /**< The service in its new place. */
    struct answer fallback; /**< The service if the change were undone. Only `faults` counts. */
};

/** What to do about a change. */
struct decision {
    enum decision_step { DECISION_DONE, DECISION_WAIT, DECISION_GO_BACK } step;
    /** The answer of the first service that has decided, or NULL if the change is done. Borrowed.
     */
    const struct answer *cause;
};

/** Whether a service lacks more than it did before. The user is to be told of such a service. */
bool service_evidence_is_open(const struct service_evidence *service);

/** Whether an open service would do better if the change were undone. */
bool service_evidence_would_help(const struct service_evidence *service);

/** Decide about a change from the evidence of all its services. */
struct decision service_evidence_decide(const struct service_evidence *services, size_t count,
                                        int64_t now);

#endif
