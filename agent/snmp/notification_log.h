/*
 * NOTIFICATION-LOG-MIB (RFC 3014), from which managers can fetch the notifications that they have
 * missed.
 *
 * There is only the default log, which has an empty name. It holds the notifications for the
 * agent's events, whether they were sent or suppressed. An entry's index is the number of its
 * event, which keeps increasing across restarts, so a manager can request everything after the last
 * entry that it knows. Call the functions on the SNMP thread.
 */
#ifndef NORIA_SNMP_NOTIFICATION_LOG_H
#define NORIA_SNMP_NOTIFICATION_LOG_H

#include "agent/snmp/usm.h"

/** The maximum number of entries in the log. The oldest are dropped first. */
#define SNMP_LOG_MAX 1000

struct snmp_log;

/** Create an empty log. */
struct snmp_log *snmp_log_new(void);

/** Free the log, after Net-SNMP has been shut down. The log may be NULL. */
void snmp_log_free(struct snmp_log *log);

/**
 * Add an entry to the log.
 * @param number The event's number. The entry is ignored unless this is higher than the last
 *     entry's number.
 * @param time The event's time, in nanoseconds since 1970 UTC.
 * @param uptime sysUpTime at that time, or 0 if the event came before the agent's SNMP started.
 * @param variables snmpTrapOID and the notification's objects. Borrowed.
 */
void snmp_log_add(struct snmp_log *log, uint64_t number, int64_t time, uint32_t uptime,
                  const netsnmp_variable_list *variables);

/**
 * Make Net-SNMP serve the log until Net-SNMP is shut down.
 * @param id The ID of the engine that the notifications come from. Borrowed.
 */
void snmp_log_register(struct snmp_log *log, const struct snmp_engine_id *id);

#endif
