#include "backends/ipvs/director/leaving.h"

#include <string.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "agent/steering/progress.h"
#include "backends/ipvs/director/directors.h"
#include "backends/ipvs/director/steered.h"
#include "backends/ipvs/model/desired.h"
#include "backends/ipvs/model/group.h"
#include "base/ip_address.h"

/*
 * In a group, the clients may be another member's, so each leaver stays until the members have
 * reported. More leavers than this go at once, and come back if a member reports clients.
 */
constexpr size_t AWAITED_MAX = 100;

/* Add what one service says of a leaver. The service has the flags that it gets by the commit. */
static void judge_in(const struct ipvs_engine *engine, const struct ipvs_service *service,
                     const struct lyd_node *server, bool awaits_members,
                     struct steering_leaver *leaver)
{
    const struct lyd_node *setting = child_node(server, "graceful-removal");
    struct ipvs_destination_id id;
    const struct ipvs_destination *held =
        ipvs_desired_destination_id(leaver->node, &service->id, &id)
            ? ipvs_service_find(service, &id)
            : nullptr;
    if (!held || ipvs_desired_has_rival(server, leaver->node, &service->id))
        return;
    leaver->connections += held->active;
    leaver->flows += ipvs_count_flows(&service->id, held);
    leaver->has_closing |= held->inactive > 0;
    leaver->stays |= (setting || ipvs_weight_0_suffices(engine, service)) &&
                     (held->active || held->inactive || awaits_members ||
                      (held->persistent && steering_waits_for_ties(setting)));
}

void ipvs_leaving_judge(struct ipvs_directors *directors, const struct lyd_node *server,
                        struct steering_leaver *leavers, size_t count)
{
    const char *director = ipvs_desired_director(server);
    struct ipvs_engine *engine = ipvs_directors_find(directors, director);
    CLEANUP(ipvs_table_clear) struct ipvs_table held = {};
    CLEANUP(ipvs_ids_clear) struct ipvs_ids ids = {};
    if (!engine || !engine->sock || ipvs_ids_of(server, &ids, nullptr) != DONE ||
        strcmp(director, ipvs_desired_director(lyd_parent(leavers->node))) != 0)
        return;
    const int error = ipvs_engine_read(engine, ids.list, ids.count, &held);
    if (error) {
        ipvs_engine_lost(engine, error);
        return;
    }
    const struct steering *steering = directors->backend->agent->steering;
    const bool awaits_members = progress_has_company(steering) && count <= AWAITED_MAX;
    for (struct ipvs_service *at = held.services; at != held.services + held.count; at++) {
        ipvs_service_sort(at);
        at->flags = ipvs_desired_client_flags(server);
        for (size_t i = 0; i < count; i++)
            judge_in(engine, at, server, awaits_members, &leavers[i]);
    }
    const bool is_standby = progress_is_standby(steering, server);
    for (size_t i = 0; i < count; i++)
        leavers[i].is_on_standby = is_standby && leavers[i].stays;
}

static void report_loss(struct agent *agent, const struct ipvs_operation *operation)
{
    const struct ipvs_destination *gone = operation->old_destination;
    const struct steering_loss loss = {gone->active, ipvs_count_flows(operation->id, gone)};
    const struct lyd_node *server = operation->service->node;
    char address[INET6_ADDRSTRLEN];
    if ((!loss.cut && !loss.moved) || progress_is_standby(agent->steering, server))
        return;
    struct steering_key key = {leaf_value(server, "name"),
                               ip_text(ip_of_octets(gone->id.family, gone->id.address), address),
                               gone->id.port, false};
    steering_count_loss(agent, &key, loss);
    key.port = 0; /* That port stands for the service's. */
    if (gone->id.port && gone->id.port == operation->id->port)
        steering_count_loss(agent, &key, loss);
}

void ipvs_leaving_report(const struct ipvs_engine *engine, const struct ipvs_table *desired,
                         const struct ipvs_operations *operations)
{
    struct agent *agent = engine->backend->agent;
    for (size_t i = 0; i < operations->count; i++) {
        const struct ipvs_operation *operation = &operations->list[i];
        if (operation->verb == IPVS_DELETE && operation->old_destination && operation->service &&
            !operation->result)
            report_loss(agent, operation);
    }
    for (size_t i = 0; i < desired->count; i++)
        for (size_t k = 0; k < desired->services[i].count; k++) {
            const struct ipvs_destination *at = &desired->services[i].destinations[k];
            if (!at->stay)
                continue;
            struct steering_key key =
                steering_key_of(at->node, leaf_value(desired->services[i].node, "name"));
            key.sorry = false;
            steering_set_stay(agent, &key, at->stay);
        }
}
