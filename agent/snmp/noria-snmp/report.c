#include "agent/snmp/noria-snmp/report.h"

#include <net-snmp/net-snmp-config.h>

#include <net-snmp/net-snmp-includes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "agent/snmp/noria-snmp/link.h"
#include "base/log.h"

/*
 * Send a log line to the agent. The line is built in a separate buffer, because Net-SNMP may log
 * while a request to the agent is being built in the main buffer.
 */
static void say(enum snmp_message statement, int level, const char *line)
{
    struct octets *octets = link_begin_statement();
    octets_put(octets, (uint32_t)level);
    octets_put_text(octets, line);
    link_say(statement);
}

void report(int level, const char *format, ...)
{
    char line[512];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(line, sizeof(line), format, arguments);
    va_end(arguments);
    say(SNMP_LOG, level, line);
}

static int forward(int major, int minor, void *serverarg, void *clientarg)
{
    const struct snmp_log_message *message = serverarg;
    char line[512];
    snprintf(line, sizeof(line), "%.*s", (int)strcspn(message->msg, "\n"), message->msg);
    if (*line && message->priority < LOG_LEVEL_DEBUG)
        say(SNMP_LIBRARY_LOG, message->priority, line);
    return SNMP_ERR_NOERROR;
}

void report_library(void)
{
    snmp_enable_calllog();
    snmp_register_callback(SNMP_CALLBACK_LIBRARY, SNMP_CALLBACK_LOGGING, forward, NULL);
}
