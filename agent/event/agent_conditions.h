/*
 * The conditions (faults) of the agent's own parts. These parts learn of one fault at a time, from
 * the result of their work, so they report when each fault begins and when it ends. Any thread.
 */
#ifndef NORIA_EVENT_AGENT_CONDITIONS_H
#define NORIA_EVENT_AGENT_CONDITIONS_H

#include "agent/event/judgement.h"

struct agent;

/** The resource path for faults and other conditions that concern the agent as a whole. */
#define AGENT_RESOURCE "/noria-agent:agent"

/** The text of AGENT_STATE_STALE. */
#define AGENT_STALE_TEXT                                                                           \
    "The engine has stopped answering, so the state that is shown is old. Check whether its "      \
    "programs hang."

/**
 * The value of condition_kind.topic for AGENT_STALLED. A topic groups the conditions that are
 * published together. Stalls have their own topic, because the watchdog publishes all current
 * stalls in one call.
 */
#define AGENT_TOPIC_STALLS 1

/** The kinds of the agent's own conditions, as indexes into the table agent_conditions. */
enum agent_kind {
    AGENT_STARTING,
    AGENT_NOT_OBSERVED,
    AGENT_STATE_STALE,
    AGENT_STALLED,
    AGENT_CRASHING,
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

/** Return the description of a kind of condition, from the table agent_conditions. */
const struct condition_kind *agent_kind(enum agent_kind kind);

/** Report that a fault has begun, or update its text. @param qualifier May be NULL. */
void agent_fault_begins(struct agent *agent, enum agent_kind kind, const char *resource,
                        const char *qualifier, const char *format, ...)
    __attribute__((format(printf, 5, 6)));

/**
 * Report that a fault is over. Nothing happens if the fault was not active.
 * @param why The text with which the alarm clears, or NULL for the default text of this kind of
 *     fault.
 */
void agent_fault_ends(struct agent *agent, enum agent_kind kind, const char *resource,
                      const char *qualifier, const char *why);

#endif
