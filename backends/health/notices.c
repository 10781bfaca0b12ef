/*
 * What health checks tell: events, lines in the log, alarms.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "agent/core/agent.h"
#include "agent/event/alarms.h"
#include "agent/event/builder.h"
#include "backends/health/io/area.h"
#include "backends/health/service.h"

#define VIRTUAL_SERVER "/noria-virtual-server:virtual-servers/virtual-server[name='%s']"

void notice_failure(const struct health_check *check, const struct probe_result *result)
{
    const struct health_server *server = check->server;
    log_line(LOG_LEVEL_NOTICE, AREA_HEALTH,
             "check %s of real server %s port %" PRIu16 " of %s failed: %s", check->name,
             server->address, server->port, server->service->name,
             result->error ? result->error : "it does not say why");
}

void notice_server(const struct health_server *server, const struct health_occasion *occasion)
{
    const struct health_service *service = server->service;
    const struct health_check *check = occasion->check;
    const struct probe_result *result = occasion->result;
    const char *error = result ? result->error : NULL;
    const char *state = health_state_name(occasion->health);
    log_line(occasion->health == STEERING_DOWN ? LOG_LEVEL_WARNING
             : occasion->first                 ? LOG_LEVEL_INFO
                                               : LOG_LEVEL_NOTICE,
             AREA_HEALTH, "real server %s port %" PRIu16 " of %s is %s%s%s%s%s", server->address,
             server->port, service->name, state, check ? ": check " : "", check ? check->name : "",
             error ? ": " : "", error ? error : "");
    notice_down(server, occasion->health == STEERING_DOWN, error);
    struct lyd_node *notice =
        notice_new(service->engine->backend->agent, "noria-health", "real-server-state-change");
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
    event_emit(service->engine->backend->agent, notice);
}

void notice_quorum(const struct health_service *service, const struct health_quorum *quorum)
{
    log_line(quorum->lost ? LOG_LEVEL_WARNING : LOG_LEVEL_NOTICE, AREA_HEALTH,
             "the quorum of %s is %s: real servers of weight %" PRIu64
             " serve, the quorum is %" PRIu32,
             service->name, quorum->lost ? "lost" : "met", quorum->weight_up, service->quorum);
    notice_quorum_alarm(service, quorum);
    struct lyd_node *notice =
        notice_new(service->engine->backend->agent, "noria-health", "quorum-change");
    if (!notice)
        return;
    notice_add(notice, "virtual-server", service->name);
    notice_add(notice, "state", quorum->lost ? "lost" : "met");
    notice_add_number(notice, "weight-up", quorum->weight_up);
    notice_add_number(notice, "quorum", service->quorum);
    event_emit(service->engine->backend->agent, notice);
}

char *health_path(const struct health_service *service, const struct health_server *server)
{
    char *path;
    const int length =
        server ? asprintf(&path, VIRTUAL_SERVER "/real-server[address='%s'][port='%" PRIu16 "']",
                          service->name, server->address, server->port)
               : asprintf(&path, VIRTUAL_SERVER, service->name);
    return length < 0 ? NULL : path;
}

void notice_down(const struct health_server *server, bool down, const char *error)
{
    struct agent *agent = server->service->engine->backend->agent;
    char *resource = agent->alarms ? health_path(server->service, server) : NULL;
    struct alarm_id id = {.resource = resource, .type = "real-server-down"};
    if (resource && down && !server->service->suspended)
        alarm_raise(agent, &id, ALARM_MAJOR, "%s",
                    error ? error : "It was down when the agent started.");
    else if (resource)
        alarm_clear(agent, &id, "It is not down any more, or not checked.");
    free(resource);
}

void notice_start(struct agent *agent)
{
    static const char *const types[] = {"real-server-down", "flapping", "quorum-lost"};
    for (size_t i = 0; i < sizeof(types) / sizeof(*types); i++)
        alarm_clear_left(agent, types[i]);
}

void notice_flapping(const struct health_server *server, bool flapping)
{
    log_line(flapping ? LOG_LEVEL_WARNING : LOG_LEVEL_NOTICE, AREA_HEALTH,
             "real server %s port %" PRIu16 " of %s %s", server->address, server->port,
             server->service->name,
             flapping ? "goes up and down: it is kept down" : "is steady again, or not damped");
    notice_flapping_alarm(server, flapping);
}

void notice_flapping_alarm(const struct health_server *server, bool flapping)
{
    struct agent *agent = server->service->engine->backend->agent;
    char *resource = agent->alarms ? health_path(server->service, server) : NULL;
    struct alarm_id id = {.resource = resource, .type = "flapping"};
    if (resource && flapping)
        alarm_raise(agent, &id, ALARM_MINOR,
                    "It goes up and down, and is kept down until its checks are steady.");
    else if (resource)
        alarm_clear(agent, &id, "Its checks are steady, or flaps are not damped any more.");
    free(resource);
}

void notice_quorum_alarm(const struct health_service *service, const struct health_quorum *quorum)
{
    struct agent *agent = service->engine->backend->agent;
    char *resource = health_path(service, NULL);
    if (!resource)
        return;
    struct alarm_id id = {.resource = resource, .type = "quorum-lost"};
    if (service->suspended)
        alarm_clear(agent, &id, "The checks are suspended.");
    else if (quorum->lost)
        alarm_raise(agent, &id, ALARM_CRITICAL,
                    "The real servers that are up have weight %" PRIu64 "; the quorum is %" PRIu32
                    ".",
                    quorum->weight_up, service->quorum);
    else
        alarm_clear(agent, &id, "The quorum is met.");
    free(resource);
}
