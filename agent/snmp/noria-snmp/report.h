/*
 * Sends log lines from noria-snmp to the agent's log.
 */
#ifndef NORIA_SNMP_CHILD_REPORT_H
#define NORIA_SNMP_CHILD_REPORT_H

/** Send a line to the agent's log. @param level A level from base/log.h. */
void report(int level, const char *format, ...) __attribute__((format(printf, 2, 3)));

/** Forward Net-SNMP's log lines to the agent too. */
void report_library(void);

#endif
