/*
 * Writes Net-SNMP's messages to the agent's log, with a rate limit so that they do not crowd out
 * other lines.
 *
 * The limit is needed because anybody can send datagrams that make Net-SNMP log one line each. Call
 * the functions on the SNMP thread.
 */
#ifndef NORIA_SNMP_LIBRARY_LOG_H
#define NORIA_SNMP_LIBRARY_LOG_H

#include "base/log.h"

/**
 * Redirect Net-SNMP's log to the agent's. Call it before init_agent(), and again after each
 * shutdown of the library.
 */
void snmp_library_log_register(void);

/** Log a line that Net-SNMP has produced in another process. */
void snmp_library_log_line(enum log_level level, const char *line);

/** Log how many lines were suppressed, if such a report is due. Call it every few seconds. */
void snmp_library_log_tell(void);

#endif
