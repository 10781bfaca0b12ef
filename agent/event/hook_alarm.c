#include "agent/event/hook_alarm.h"

#include <string.h>

#include "agent/event/alarms.h"

#define TYPE "hook-failed"

void hook_alarm_note(struct agent *agent, const char *leaf, const char *command, const char *ending)
{
    const struct alarm_id id = {.resource = leaf, .type = TYPE};
    if (ending)
        alarm_raise(agent, &id, ALARM_MINOR, "The hook %s %.*s %s.", strrchr(leaf, '/') + 1,
                    (int)strcspn(command, " \t"), command, ending);
    else
        alarm_clear(agent, &id, "The command has succeeded.");
}

bool hook_alarm_is_active(struct agent *agent, const char *leaf)
{
    return alarm_is_active(agent, &(struct alarm_id){.resource = leaf, .type = TYPE});
}

void hook_alarm_forget(struct agent *agent, const char *leaf)
{
    alarm_clear(agent, &(struct alarm_id){.resource = leaf, .type = TYPE},
                "The command was changed or deleted.");
}
