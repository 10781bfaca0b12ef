/*
 * The alarm hook-failed: a command of the operator that nothing else judges has failed. Its
 * resource is the leaf that names the command. Any thread.
 */
#ifndef NORIA_EVENT_HOOK_ALARM_H
#define NORIA_EVENT_HOOK_ALARM_H

#include <stdbool.h>

struct agent;

/**
 * Raise or clear the alarm after a run of a hook.
 * @param leaf Instance path of the leaf.
 * @param command Its value; only the program is told, as arguments may be secrets.
 * @param ending How it has failed, to follow the program's name; NULL: it has succeeded.
 */
void hook_alarm_note(struct agent *agent, const char *leaf, const char *command,
                     const char *ending);

/** Whether the alarm of a leaf is active. */
bool hook_alarm_is_active(struct agent *agent, const char *leaf);

/** Clear the alarm of a leaf whose command was changed or deleted. */
void hook_alarm_forget(struct agent *agent, const char *leaf);

#endif
