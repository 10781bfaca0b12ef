/*
 * The conditions of the agent's own parts. Such a part learns of one fault at a time, from the
 * result of its work, so it says when a fault begins and when it is over. Any thread.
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

/** The topic of AGENT_STALLED. The watchdog publishes all stalls at once. */
#define AGENT_TOPIC_STALLS 1

/** The rows of agent_conditions. */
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

/** Their table. */
extern const struct condition_table agent_conditions;

/** A row of the table. */
const struct condition_kind *agent_kind(enum agent_kind kind);

/** A fault begins, or has another text. @param qualifier May be NULL. */
void agent_fault_begins(struct agent *agent, enum agent_kind kind, const char *resource,
                        const char *qualifier, const char *format, ...)
    __attribute__((format(printf, 5, 6)));

/** A fault is over, if there was one. @param why NULL: the kind's own text. */
void agent_fault_ends(struct agent *agent, enum agent_kind kind, const char *resource,
                      const char *qualifier, const char *why);

#endif
