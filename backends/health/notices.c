/*
 * What health checks tell: events, lines in the log, and conditions.
 */
#include <inttypes.h>
#include <stdio.h>

#include "agent/core/agent.h"
#include "agent/datastore/child_index.h"
#include "agent/datastore/lookup.h"
#include "agent/event/builder.h"
#include "agent/event/cover.h"
#include "backends/health/io/area.h"
#include "backends/health/judge.h"
#include "backends/health/watch.h"

void notice_failure(const struct health_check *check, const struct probe_result *result)
{
    const struct health_server *server = check->server;
    log_line(LOG_LEVEL_NOTICE, AREA_HEALTH,
             "check %s of %s server %s port %" PRIu16 " of %s failed: %s", check->name,
             server_kind(server), server->address, server->port, server->service->name,
             result->error ? result->error : "it does not say why");
}

static bool is_muted(const struct health_server *server)
{
    const struct health_engine *engine = server->service->engine;
    const struct lyd_node *node =
        lookup_node(engine->backend->schema, engine->running,
                    "/noria-virtual-server:virtual-servers/virtual-server", server->service->name);
    char port[8];
    snprintf(port, sizeof(port), "%" PRIu16, server->port);
    node = child_with_keys(child_node(node, "real-server"),
                           (const char *[]){server->address, port, NULL});
    return leaf_is(node, "health/mail", "false");
}

/* Whether this member is in maintenance, and another member serves the virtual server. */
static bool is_covered(const struct health_service *service)
{
    char resource[HEALTH_RESOURCE_SIZE];
    health_resource(&(struct health_observation){.virtual_server = service->name}, resource);
    const struct condition down = {.kind = &health_conditions.kinds[HEALTH_KIND_DOWN],
                                   .resource = resource};
    return conditions_find_cover(service->engine->backend->agent, &down) == COVER_NOTE;
}

/*
 * Whether a change causes no trap and no e-mail. Whoever was told of a fault is also told its end.
 * @param[in,out] is_fault_told A fault was told, and its end was not.
 */
static bool is_quiet(const struct health_service *service, bool is_end, bool is_planned,
                     bool *is_fault_told)
{
    const bool quiet = !(is_end && *is_fault_told) && (is_planned || is_covered(service));
    if (!quiet)
        *is_fault_told = !is_end;
    return quiet;
}

void emit_server_event(struct health_server *server, const struct health_occasion *occasion)
{
    const struct health_service *service = server->service;
    const struct health_check *check = occasion->check;
    const struct probe_result *result = occasion->result;
    const char *error = result ? result->error : NULL;
    const char *state = health_state_name(occasion->health);
    const bool is_end = occasion->health == STEERING_UP || occasion->cause == HEALTH_BY_ROLE;
    log_line(occasion->health == STEERING_DOWN && !is_end ? LOG_LEVEL_WARNING
             : occasion->first                            ? LOG_LEVEL_INFO
                                                          : LOG_LEVEL_NOTICE,
             AREA_HEALTH, "%s server %s port %" PRIu16 " of %s is %s%s%s%s%s", server_kind(server),
             server->address, server->port, service->name,
             occasion->cause == HEALTH_BY_ROLE ? "in another role" : state, check ? ": check " : "",
             check ? check->name : "", error ? ": " : "", error ? error : "");
    publish_server_conditions(server);
    if (service_needs_answer(service) && !service->untold) /* The last of many reports does it. */
        review_quorum_conditions(server->service);
    struct lyd_node *notice =
        notice_new(service->engine->backend->agent, "noria-health",
                   server->sorry ? "sorry-server-state-change" : "real-server-state-change");
    if (!notice)
        return;
    notice_add(notice, "virtual-server", service->name);
    notice_add(notice, "address", server->address);
    notice_add_number(notice, "port", server->port);
    notice_add(notice, "state", state);
    notice_add(notice, "cause", health_cause_name(occasion->cause));
    notice_add(notice, "check", check ? check->name : NULL);
    notice_add(notice, "error", error);
    if (result && result->latency)
        notice_add_number(notice, "latency", result->latency / 1000);
    if (is_muted(server))
        notice_add_flag(notice, "mail", false);
    event_emit_planned(service->engine->backend->agent, notice,
                       is_quiet(service, is_end, occasion->planned, &server->is_down_told));
}

void emit_quorum_event(struct health_service *service, const struct health_quorum *quorum)
{
    log_line(quorum->lost ? LOG_LEVEL_WARNING : LOG_LEVEL_NOTICE, AREA_HEALTH,
             "the quorum of %s is %s: real servers of weight %" PRIu64
             " serve, the quorum is %" PRIu32,
             service->name, quorum->lost ? "lost" : "met", quorum->weight_up, service->quorum);
    review_quorum_conditions(service);
    struct lyd_node *notice =
        notice_new(service->engine->backend->agent, "noria-health", "quorum-change");
    if (!notice)
        return;
    notice_add(notice, "virtual-server", service->name);
    notice_add(notice, "state", quorum->lost ? "lost" : "met");
    notice_add_number(notice, "weight-up", quorum->weight_up);
    notice_add_number(notice, "quorum", service->quorum);
    event_emit_planned(service->engine->backend->agent, notice,
                       is_quiet(service, !quorum->lost, false, &service->is_loss_told));
}

void notice_flapping(const struct health_server *server, bool flapping)
{
    log_line(flapping ? LOG_LEVEL_WARNING : LOG_LEVEL_NOTICE, AREA_HEALTH,
             "%s server %s port %" PRIu16 " of %s %s", server_kind(server), server->address,
             server->port, server->service->name,
             flapping ? "goes up and down: it is kept down" : "is steady again, or not damped");
}
