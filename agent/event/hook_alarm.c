#include "agent/event/hook_alarm.h"

#include <string.h>

#include "agent/event/agent_conditions.h"
#include "agent/event/alarms.h"

/* The hook has run once and cannot be observed again: only the alarm remembers, until it is purged.
 */
#define KIND agent_kind(AGENT_HOOK_FAILED)

void hook_alarm_note(struct agent *agent, const char *leaf, const char *command, const char *ending)
{
    const struct alarm_id id = {.resource = leaf, .type = KIND->name};
    if (ending)
        alarm_raise(agent, &id, KIND->severity, "The hook %s %.*s %s.", strrchr(leaf, '/') + 1,
                    (int)strcspn(command, " \t"), command, ending);
    else
        alarm_clear(agent, &id, KIND->over);
}

bool hook_alarm_is_active(struct agent *agent, const char *leaf)
{
    return alarm_is_active(agent, &(struct alarm_id){.resource = leaf, .type = KIND->name});
}

void hook_alarm_forget(struct agent *agent, const char *leaf)
{
    alarm_clear(agent, &(struct alarm_id){.resource = leaf, .type = KIND->name},
                "The command was changed or deleted.");
}
