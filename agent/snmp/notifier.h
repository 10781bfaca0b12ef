/*
 * The notifier sends SNMP notifications for the agent's events (RFC 3416, 4.2.6 and 4.2.7).
 *
 * It subscribes to events as the other protocols do. Sending is rate-limited: excess events are
 * counted, and a single notification reports the count once the rate allows it. All notifications
 * are kept in the notification log, which also holds events from before the agent's start. Call the
 * functions on the SNMP thread.
 */
#ifndef NORIA_SNMP_NOTIFIER_H
#define NORIA_SNMP_NOTIFIER_H

#include "agent/core/agent.h"
#include "agent/snmp/child.h"
#include "agent/snmp/usm.h"

struct snmp_notifier;

/**
 * Create a notifier, and subscribe it to events.
 * @param wake An eventfd that is written to when there is something to send.
 */
struct snmp_notifier *snmp_notifier_new(struct agent *agent, int wake);

/**
 * Make Net-SNMP serve the notification log until Net-SNMP is shut down.
 * @param id The engine ID. Borrowed.
 */
void snmp_notifier_register(struct snmp_notifier *notifier, const struct snmp_engine_id *id);

/**
 * Unsubscribe and free the notifier. Call snmp_notifier_close() first. The notifier may be NULL.
 */
void snmp_notifier_free(struct snmp_notifier *notifier);

/**
 * Start sending notifications to the destinations in the settings. The notification that the agent
 * has started is sent only once.
 * @param child The connection to noria-snmp, which knows the destinations and does the sending.
 *     Borrowed.
 */
void snmp_notifier_open(struct snmp_notifier *notifier, const struct snmp_settings *settings,
                        struct snmp_child *child);

/** Stop sending notifications. Call it before Net-SNMP is shut down. The notifier may be NULL. */
void snmp_notifier_close(struct snmp_notifier *notifier);

/** Send the notifications for the pending events. */
void snmp_notifier_run(struct snmp_notifier *notifier);

#endif
