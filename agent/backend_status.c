#include "agent/backend_status.h"

#include <stdio.h>

#include "agent/event/agent_conditions.h"
#include "agent/event/conditions.h"
#include "agent/event/findings.h"
#include "agent/event/notices.h"
#include "agent/readiness/readiness.h"
#include "agent/status.h"
#include "agent/steering/standing.h"

void backend_status_tell(struct backend *backend, bool up, const char *reason)
{
    struct agent *agent = backend->agent;
    const char *name = backend->ops->name;
    char resource[BACKEND_PATH_SIZE];
    snprintf(resource, sizeof(resource), BACKEND_PATH, name);
    standing_set(agent, STANDING_BACKEND, name, up);
    const bool recovers =
        condition_has_alarm(agent, agent_kind(AGENT_BACKEND_DOWN), resource, NULL, NULL);
    event_backend_status(agent, name, up, reason,
                         up && !recovers && readiness_in_maintenance(agent));
    if (up)
        agent_fault_ends(agent, AGENT_BACKEND_DOWN, resource, NULL, NULL);
    else
        agent_fault_begins(agent, AGENT_BACKEND_DOWN, resource, NULL, "%s", reason);
    status_tell(agent);
}
