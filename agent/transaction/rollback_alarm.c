#include "agent/transaction/rollback_alarm.h"

#include "agent/event/alarms.h"

static struct alarm_id id_of(const char *qualifier)
{
    return (struct alarm_id){
        .resource = "/noria-agent:agent", .type = "rollback-failed", .qualifier = qualifier};
}

void rollback_alarm_raise(struct agent *agent, const char *qualifier, const char *text)
{
    const struct alarm_id id = id_of(qualifier);
    alarm_raise(agent, &id, ALARM_MAJOR, "%s", text);
}

void rollback_alarm_clear(struct agent *agent, const char *qualifier)
{
    const struct alarm_id id = id_of(qualifier);
    alarm_clear(agent, &id, NULL);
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
    const struct alarm_id id = id_of(backend->ops->name);
    if (backend->agent && !alarm_is_active(backend->agent, &id))
        alarm_raise(backend->agent, &id, ALARM_MAJOR,
                    "A change was taken back, but %s could not follow: %s", id.qualifier, text);
}

void backend_report_restored(struct backend *backend)
{
    if (backend->agent)
        rollback_alarm_clear(backend->agent, backend->ops->name);
}
