/*
 * The part of the judge that is about the routing daemon.
 */
#include <string.h>

#include "backends/ipvs/judge_kinds.h"
#include "backends/ipvs/routes/exports.h"

const struct condition_kind *ipvs_session_alarm(void)
{
    return &ipvs_conditions.kinds[SESSION_DOWN];
}

/* Report each lost session that has carried a route, perhaps in an earlier run of the agent. */
static void judge_sessions(const struct ipvs_routing_observation *routing, const char *resource,
                           struct judgement *judgement)
{
    if (routing->mute)
        judgement_hold(judgement, SESSION_DOWN, resource);
    for (size_t i = 0; i < routing->session_count; i++) {
        const struct ipvs_session *session = &routing->sessions[i];
        const bool has_carried = session->carrier || routing->alarmed >> i & 1;
        if (session->established || session->disabled || !has_carried)
            continue;
        judgement_add(judgement, SESSION_DOWN, resource,
                      "The routing session %s is down, so its neighbour gets no route from this "
                      "director.",
                      session->name);
        judgement_qualify(judgement, session->name);
    }
}

static void judge_daemon_down(const struct ipvs_observation *observation, const char *resource,
                              struct judgement *judgement)
{
    const struct ipvs_routing_observation *routing = &observation->routing;
    const char state = routing->state;
    if (state == 'T' || state == 't')
        judgement_add(judgement, ROUTING_DAEMON_DOWN, resource,
                      "Routes are offered, and the routing daemon %s is stopped. Continue it by "
                      "SIGCONT, or restart it.",
                      routing->daemon);
    else if (routing->daemon)
        judgement_add(judgement, ROUTING_DAEMON_DOWN, resource,
                      "Routes are offered, and the routing daemon %s does not run. Start it.",
                      routing->daemon);
    else
        judgement_add(judgement, ROUTING_DAEMON_DOWN, resource,
                      "Routes are offered, and no routing daemon runs. Start bird or frr, or name "
                      "another process by 'noria set director %s routing-daemon NAME'.",
                      observation->director);
}

/*
 * Report faults of the routing daemon. Do so even while the agent offers it no routes: without a
 * daemon this member is not ready to serve, and so would never offer any.
 */
void ipvs_judge_routing(const struct ipvs_observation *observation, const char *resource,
                        struct judgement *judgement)
{
    const struct ipvs_routing_observation *routing = &observation->routing;
    const bool runs = routing->state && strchr("RSD", routing->state);
    if (!routing->needed)
        return;
    judge_sessions(routing, resource, judgement);
    if (routing->virtual_id)
        judgement_add(judgement, ROUTER_ID_SHARED, resource,
                      "The routing daemon's router ID is the virtual address %s, which all "
                      "directors have.",
                      routing->virtual_id);
    if (!routing->offers && (!runs || routing->isolated))
        judgement_add(judgement, CANNOT_EXPORT, resource, "%s",
                      runs ? "The routing daemon has no established session."
                           : "No routing daemon runs, or it is stopped.");
    else if (!runs)
        judge_daemon_down(observation, resource, judgement);
    else if (routing->isolated)
        judgement_add(judgement, ROUTE_NOT_EXPORTED, resource,
                      "Routes are offered, and the routing daemon has no established session.");
    else if (routing->unexported)
        judgement_add(judgement, ROUTE_NOT_EXPORTED, resource,
                      "The routing daemon exports the route to %s%s to no neighbour.",
                      routing->address, routing->unexported > 1 ? ", and others," : "");
}
