#include "agent/transaction/rollback_alarm.h"

#include "agent/event/agent_conditions.h"
#include "agent/event/conditions.h"

void rollback_alarm_raise(struct agent *agent, const char *qualifier, const char *text)
{
    agent_fault_begins(agent, AGENT_ROLLBACK_FAILED, AGENT_RESOURCE, qualifier, "%s", text);
}

void rollback_alarm_clear(struct agent *agent, const char *qualifier)
{
    agent_fault_ends(agent, AGENT_ROLLBACK_FAILED, AGENT_RESOURCE, qualifier, NULL);
}

void rollback_alarms_start(struct agent *agent)
{
    rollback_alarm_clear(agent, ROLLBACK_ALARM_TRIAL);
    for (size_t i = 0; i < agent->backend_count; i++)
        if (!agent->backends[i].ops->reports_restored)
            rollback_alarm_clear(agent, agent->backends[i].ops->name);
}

void backend_report_not_restored(struct backend *backend, const char *text)
{
    const char *name = backend->ops->name;
    if (!condition_has_alarm(backend->agent, agent_kind(AGENT_ROLLBACK_FAILED), AGENT_RESOURCE,
                             name, NULL))
        agent_fault_begins(backend->agent, AGENT_ROLLBACK_FAILED, AGENT_RESOURCE, name,
                           "A change was taken back, but %s could not follow: %s", name, text);
}

void backend_report_restored(struct backend *backend)
{
    if (backend->agent)
        rollback_alarm_clear(backend->agent, backend->ops->name);
}
