/*
 * The conditions (faults) of the agent's own parts. These parts learn of one fault at a time, from
 * the result of their work, so they report when each fault begins and when it ends. Any thread.
 */
#ifndef NORIA_EVENT_AGENT_CONDITIONS_H
#define NORIA_EVENT_AGENT_CONDITIONS_H

#include "agent/event/judgement.h"

struct agent;

/** The resource of conditions that concern the whole agent. */
#define AGENT_RESOURCE "/noria-agent:agent"

/** The text of AGENT_STATE_STALE. */
#define AGENT_STALE_TEXT                                                                           \
    "The engine has stopped answering, so the state that is shown is old. Check whether its "      \
    "programs hang."

/**
 * The topic (condition_kind.topic) of AGENT_STALLED. It is separate because the watchdog publishes
 * all stalls in one judgement.
 */
#define AGENT_TOPIC_STALLS 1

/** The kinds of the agent's own conditions, as indexes into the table agent_conditions. */
enum agent_kind {
    AGENT_STARTING,
    AGENT_NOT_OBSERVED,
    AGENT_STATE_STALE,
    AGENT_STALLED,
    AGENT_BACKEND_DOWN,
    AGENT_JOURNAL_DAMAGED,
    AGENT_ORDERS_LOST,
    AGENT_STORAGE_FAILED,
    AGENT_ROLLBACK_FAILED,
    AGENT_HOOK_FAILED,
    AGENT_MAIL_FAILED,
    AGENT_HISTORY_NOT_KEPT,
    AGENT_THRESHOLD_CROSSED,
};

/** The table that describes each kind in enum agent_kind. */
extern const struct condition_table agent_conditions;

/** Return a kind's row in the table agent_conditions. */
const struct condition_kind *agent_kind(enum agent_kind kind);

/** Report that a fault has begun, or update its text. @param qualifier May be NULL. */
void agent_fault_begins(struct agent *agent, enum agent_kind kind, const char *resource,
                        const char *qualifier, const char *format, ...)
    __attribute__((format(printf, 5, 6)));

/**
 * Report that a fault is over. Nothing happens if there was none. @param why The text with which
 * the alarm clears, or NULL for the kind's default text.
 */
void agent_fault_ends(struct agent *agent, enum agent_kind kind, const char *resource,
                      const char *qualifier, const char *why);

#endif
