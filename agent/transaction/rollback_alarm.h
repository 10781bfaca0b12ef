/*
 * The alarm rollback-failed, which says that a managed service, such as IPVS, does not match the
 * configuration after a rollback. Core thread.
 */
#ifndef NORIA_TRANSACTION_ROLLBACK_ALARM_H
#define NORIA_TRANSACTION_ROLLBACK_ALARM_H

#include "agent/core/agent.h"

/**
 * The alarm's qualifier while a confirmed commit cannot be rolled back. All other qualifiers are
 * names of backends.
 */
#define ROLLBACK_ALARM_TRIAL "confirmed-commit"

/**
 * Raise the alarm rollback-failed.
 * @param text Says what was not restored. It is borrowed only for the call.
 */
void rollback_alarm_raise(struct agent *agent, const char *qualifier, const char *text);

/** Clear the alarm rollback-failed with this qualifier, if that alarm is active. */
void rollback_alarm_clear(struct agent *agent, const char *qualifier);

/**
 * Clear those rollback-failed alarms that a restart of the agent resolves. Call it after the
 * backends have started.
 */
void rollback_alarms_start(struct agent *agent);

#endif
