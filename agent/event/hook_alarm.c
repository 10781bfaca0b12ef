#include "agent/event/hook_alarm.h"

#include <stdio.h>
#include <string.h>

#include "agent/event/agent_conditions.h"
#include "agent/event/alarm_text.h"
#include "agent/event/alarms.h"

/*
 * Hooks raise this alarm directly, instead of publishing a condition (conditions.h). A hook that
 * has exited cannot be observed again, so the alarm is the only record of the failure, until it is
 * purged.
 */
#define KIND agent_kind(AGENT_HOOK_FAILED)

void hook_alarm_note(struct agent *agent, const char *leaf, const char *command, const char *ending)
{
    const struct alarm_id id = {.resource = leaf, .type = KIND->name};
    char text[ALARM_TEXT_MAX * 2];
    if (!ending) {
        alarm_clear(agent, &id, KIND->over);
        return;
    }
    snprintf(text, sizeof(text), "The hook %s %.*s %s.", strrchr(leaf, '/') + 1,
             (int)strcspn(command, " \t"), command, ending);
    alarm_raise(agent, &id, KIND->severity, NULL, text);
}

bool hook_alarm_is_active(struct agent *agent, const char *leaf)
{
    return alarm_is_active(agent, &(struct alarm_id){.resource = leaf, .type = KIND->name}, NULL);
}

void hook_alarm_forget(struct agent *agent, const char *leaf)
{
    alarm_clear(agent, &(struct alarm_id){.resource = leaf, .type = KIND->name},
                "The command was changed or deleted.");
}
