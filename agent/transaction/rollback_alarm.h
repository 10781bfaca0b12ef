/*
 * The alarm rollback-failed: an engine does not hold the configuration after a change was taken
 * back. Core thread.
 */
#ifndef NORIA_TRANSACTION_ROLLBACK_ALARM_H
#define NORIA_TRANSACTION_ROLLBACK_ALARM_H

#include "agent/core/agent.h"

/** The qualifier while a confirmed commit cannot be taken back; the others are backends' names. */
#define ROLLBACK_ALARM_TRIAL "confirmed-commit"

/** Raise it. @param text What is not as it was; borrowed for the call. */
void rollback_alarm_raise(struct agent *agent, const char *qualifier, const char *text);

/** Clear the alarm rollback-failed with this qualifier, if that alarm is active. */
void rollback_alarm_clear(struct agent *agent, const char *qualifier);

/** Clear those that a start of the agent ends. Called when the backends have started. */
void rollback_alarms_start(struct agent *agent);

#endif
