/*
 * A fault is covered while it harms no client, because another member of the device group serves in
 * this node's place. A cover lowers the fault's alarm and its effect on the status. The condition
 * itself stays as it is, so readiness does not change.
 *
 * The functions are defined in conditions.c. If that service is not running, nothing is covered.
 */
#ifndef NORIA_EVENT_COVER_H
#define NORIA_EVENT_COVER_H

#include "agent/event/judgement.h"

struct agent;

/** How far a fault is lowered. */
enum cover {
    COVER_NONE,
    COVER_WARNING, /**< The fault is a warning, and its alarm is at most major. */
    COVER_NOTE,    /**< The fault is shown, but leaves the status well and has no alarm. */
};

/** Finds a condition's cover. It runs on any thread, with the store of conditions locked. */
typedef enum cover cover_finder(void *arg, const struct condition *condition);

/** Whether a fault makes the status critical, unless the fault is covered. */
static inline bool condition_is_critical(const struct condition *condition)
{
    return condition->outage || condition->severity == ALARM_CRITICAL;
}

/** Set the function that finds covers, or remove it with NULL. Core thread. */
void conditions_set_cover_finder(struct agent *agent, cover_finder *finder, void *arg);

/** Return the cover that a condition has now. The condition need not be published. Any thread. */
enum cover conditions_find_cover(struct agent *agent, const struct condition *condition);

/** Find the covers of all published conditions anew, and adapt their alarms. Any thread. */
void conditions_review_covers(struct agent *agent);

#endif
