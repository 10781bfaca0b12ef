/*
 * The agent's built-in subsystems, one per line. They implement the same backend interface as the
 * engines. They start and apply configuration changes in this order, before the engines.
 */
#include "agent/access/backend.h"
#include "agent/core/backend.h"
#include "agent/event/alarm_backend.h"
#include "agent/group/group.h"
#include "agent/mail/backend.h"
#include "agent/metrics/backend.h"
#include "agent/metrics/history.h"
#include "agent/netconf/operations/rpc.h"
#include "agent/netconf/server.h"
#include "agent/preview/backend.h"
#include "agent/readiness/life.h"
#include "agent/replica/replica.h"
#include "agent/restconf/backend.h"
#include "agent/snmp/agent.h"
#include "agent/steering/backend.h"
#include "agent/transaction/history_state.h"

const struct backend_ops *const agent_parts[] = {
    &access_backend,   &alarm_backend,          &mail_backend,
    &metrics_backend,  &netconf_server_backend, &snmp_agent_backend,
    &steering_backend, &history_backend,        &metrics_history_backend,
    &group_backend,    &replica_backend,        &readiness_backend,
    &preview_backend,  &restconf_backend,       NULL,
};

const struct extra_state extra_states[] = {
    {"ietf-yang-library", library_read},
    {"ietf-netconf-monitoring", monitoring_read},
    {"nc-notifications", streams_read},
    {NULL, NULL},
};
