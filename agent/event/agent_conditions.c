#include "agent/event/agent_conditions.h"

#include <stdarg.h>
#include <stdio.h>

#include "agent/event/alarm_text.h"
#include "agent/event/conditions.h"

static const struct condition_kind kinds[] = {
    [AGENT_STARTING] = {"starting", "starting", .nature = CONDITION_PENDING,
                        .readiness = READINESS_NOT_YET},
    [AGENT_NOT_OBSERVED] = {"unknown", "unknown", .nature = CONDITION_UNKNOWN,
                            .severity = ALARM_WARNING, .readiness = READINESS_NOT},
    [AGENT_STATE_STALE] = {"state-stale", "unknown", .nature = CONDITION_UNKNOWN,
                           .severity = ALARM_MAJOR, .alarm = true, .delay = 10,
                           .over = "The engine answers again.", .readiness = READINESS_NOT},
    [AGENT_STALLED] = {"agent-stalled", "stalled", .severity = ALARM_MAJOR, .alarm = true,
                       .topic = AGENT_TOPIC_STALLS, .over = "It works again."},
    [AGENT_CRASHING] = {"agent-crashing", "crashing", .severity = ALARM_MAJOR, .alarm = true,
                        .advice = "'journalctl -u noriad' shows why.",
                        .over = "The agent has not crashed again."},
    [AGENT_BACKEND_DOWN] = {"backend-down", "down", .severity = ALARM_MAJOR, .alarm = true},
    [AGENT_JOURNAL_DAMAGED] = {"journal-damaged", "journal damaged", .severity = ALARM_CRITICAL,
                               .alarm = true,
                               .advice = "When the configuration is as it should be, remove that "
                                         "file: the next start clears the alarm."},
    [AGENT_ORDERS_LOST] = {"orders-lost", "orders lost", .severity = ALARM_MAJOR, .alarm = true,
                           .over = "The unreadable file was removed."},
    [AGENT_STORAGE_FAILED] = {"storage-failed", "cannot store", .severity = ALARM_MAJOR,
                              .alarm = true},
    [AGENT_ROLLBACK_FAILED] = {"rollback-failed", "rollback failed", .severity = ALARM_MAJOR,
                               .alarm = true},
    [AGENT_HOOK_FAILED] = {"hook-failed", "hook failed", .severity = ALARM_MINOR, .alarm = true,
                           .over = "The command has succeeded."},
    [AGENT_MAIL_FAILED] = {"mail-failed", "cannot send", .severity = ALARM_MINOR, .alarm = true,
                           .advice = "Look at 'noria show mail' and at the mail server.",
                           .over = "A message was sent."},
    [AGENT_HISTORY_NOT_KEPT] = {"noria-metrics-history:history-not-kept", "not kept",
                                .severity = ALARM_MINOR, .alarm = true},
    [AGENT_THRESHOLD_CROSSED] = {"noria-metrics:threshold-crossed", "crossed",
                                 .severity = ALARM_WARNING, .alarm = true},
};

const struct condition_table agent_conditions = CONDITION_TABLE(kinds);

const struct condition_kind *agent_kind(enum agent_kind kind)
{
    return &kinds[kind];
}

void agent_fault_begins(struct agent *agent, enum agent_kind kind, const char *resource,
                        const char *qualifier, const char *format, ...)
{
    struct judgement judgement = {.table = &agent_conditions};
    char text[ALARM_TEXT_MAX * 2];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    judgement_add(&judgement, (int)kind, resource, "%s", text);
    conditions_publish_one(agent, &kinds[kind], resource, qualifier, &judgement, NULL);
}

void agent_fault_ends(struct agent *agent, enum agent_kind kind, const char *resource,
                      const char *qualifier, const char *why)
{
    conditions_publish_one(agent, &kinds[kind], resource, qualifier,
                           &(struct judgement){.table = &agent_conditions}, why);
}
