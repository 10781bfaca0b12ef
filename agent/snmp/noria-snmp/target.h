/*
 * Targets: who is sent notifications, and whether they confirm informs.
 */
#ifndef NORIA_SNMP_CHILD_TARGET_H
#define NORIA_SNMP_CHILD_TARGET_H

#include <poll.h>
#include <stddef.h>

#include "agent/snmp/settings.h"

/**
 * Have other targets. Those that stay the same go on to wait for answers.
 * @param id The agent's engine.
 */
void targets_set(const struct snmp_settings *settings, const struct snmp_engine_id *id);

/** Send a notification to all. @param variables Borrowed; all that it has. */
void targets_notify(netsnmp_variable_list *variables);

/** How many there are. */
size_t targets_count(void);

/** Write what to wait for. @param polled Room for as many as there are. @return Milliseconds to
 * wait at most; -1: without end. */
int targets_poll(struct pollfd *polled);

/** Read what has come, after poll(2), and send again what is not confirmed in time. */
void targets_read(const struct pollfd *polled, size_t count);

#endif
