/*
 * Alarms: what is wrong now, as RFC 8632 (ietf-alarms) has it.
 *
 * An alarm is identified by its resource, its type and its qualifier. Only agent/event raises and
 * clears alarms; all other code publishes conditions (conditions.h). A repeated call changes
 * nothing. A change enters the alarm's history, and is sent as an alarm-notification. Alarms that
 * were active when the agent ended are still in the list when it starts.
 *
 * Any thread. Without the service (unit tests) nothing happens.
 */
#ifndef NORIA_EVENT_ALARMS_H
#define NORIA_EVENT_ALARMS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "agent/event/judgement.h"
#include "base/outcome.h"

struct agent;
struct alarm;
struct alarms;

/** What tells an alarm from the others. Strings are borrowed for the call. */
struct alarm_id {
    const char *resource; /**< Instance path with prefixes by module name, or other text. */
    /**
     * Name of an identity derived from noria-alarms:noria-alarm: "drift" of noria-alarms itself, or
     * "noria-volume:split-brain" of an engine's own module.
     */
    const char *type;
    const char *qualifier; /**< Or NULL for none. */
};

/**
 * Raise an alarm, or change its severity or text.
 * @param impact The resources that suffer from its cause, or NULL.
 */
void alarm_raise(struct agent *agent, const struct alarm_id *id, enum alarm_severity severity,
                 const struct alarm_impact *impact, const char *text);

/** Clear an alarm; nothing happens if it is not active. @param text Why it is over, or NULL. */
void alarm_clear(struct agent *agent, const struct alarm_id *id, const char *text);

/** alarm_clear(), only of an alarm that was stored, and not raised since the start. */
void alarm_clear_unconfirmed(struct agent *agent, const struct alarm_id *id, const char *text);

/**
 * An entry gets another name. Its judges then clear its active alarms and raise them anew. The
 * clearing will name the rename, and each new alarm has no delay and continues the old history.
 * @param from, to The entry's paths. @param name The new one.
 */
void alarms_rename(struct agent *agent, const char *from, const char *to, const char *name);

/**
 * Whether an alarm is active, perhaps since before the start.
 * @param resource Only if the alarm's impact has this resource; NULL: in any case.
 */
bool alarm_is_active(struct agent *agent, const struct alarm_id *id, const char *resource);

/**
 * References to all alarms at one moment (alarm_list.h).
 * @param[out] count How many.
 * @param[out] last_changed When the list changed last, in nanoseconds since 1970 UTC.
 * @return To be freed with alarms_give_back(); NULL for want of memory.
 */
struct alarm **alarms_take(struct alarms *alarms, size_t *count, int64_t *last_changed);

/** Free what alarms_take() gave; NULL is legal. */
void alarms_give_back(struct alarm **taken, size_t count);

/** Begin, with the list that was stored. Sets agent->alarms. Core thread. */
enum outcome alarms_start(struct agent *agent, struct error *err);

/** Store the list, and end. After all who raise. */
void alarms_stop(struct agent *agent);

#endif
