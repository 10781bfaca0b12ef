/*
 * Lines for the agent's log.
 */
#ifndef NORIA_SNMP_CHILD_REPORT_H
#define NORIA_SNMP_CHILD_REPORT_H

/** Write a line. @param level As in base/log.h. */
void report(int level, const char *format, ...) __attribute__((format(printf, 2, 3)));

/** Have the lines of Net-SNMP written, too. */
void report_library(void);

#endif
