/*
 * Sends notifications to the targets, and tracks whether the targets acknowledge informs.
 */
#ifndef NORIA_SNMP_CHILD_TARGET_H
#define NORIA_SNMP_CHILD_TARGET_H

#include <poll.h>
#include <stddef.h>

#include "agent/snmp/settings.h"

/**
 * Replace the targets with those in the settings. A target that has not changed keeps its pending
 * informs.
 * @param id The agent's engine ID.
 */
void targets_set(const struct snmp_settings *settings, const struct snmp_engine_id *id);

/**
 * Send a notification to all targets.
 * @param variables The notification's complete list of variables. Borrowed.
 */
void targets_notify(netsnmp_variable_list *variables);

/** Return the number of targets. */
size_t targets_count(void);

/**
 * Fill `polled` with the targets' sockets.
 * @param polled Must have room for targets_count() entries.
 * @return The poll timeout in milliseconds, or -1 for none.
 */
int targets_poll(struct pollfd *polled);

/**
 * After poll(2), read the targets' replies, and resend the informs whose acknowledgement is
 * overdue.
 */
void targets_read(const struct pollfd *polled, size_t count);

#endif
