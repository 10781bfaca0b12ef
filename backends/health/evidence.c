#include "backends/health/evidence.h"

#include <inttypes.h>

#include "agent/readiness/evidence.h"
#include "agent/transaction/confirmed.h"
#include "backends/health/service.h"

/* Whether a check has failed, and has never passed. */
static bool has_only_failed(const struct health_check *check)
{
    const struct probe_status *status = probe_status(check->subscriber.probe);
    return status->error && !status->latency && !check->server->service->needed;
}

/* Return the best that is known of any real server that takes clients. */
static enum steering_health find_prospect(const struct health_service *service)
{
    enum steering_health best = STEERING_DOWN;
    for (size_t i = 0; i < service->server_count && best != STEERING_UP; i++) {
        const struct health_server *server = &service->servers[i];
        bool fails = server_is_out(server) || (server->health == STEERING_DOWN && server->since);
        for (size_t c = 0; c < server->check_count; c++)
            fails |= has_only_failed(&server->checks[c]);
        if (!fails)
            best = server->health == STEERING_UP ? STEERING_UP : STEERING_UNCHECKED;
    }
    return best;
}

static void add_check(const struct health_check *check, enum steering_health prospect,
                      json_t *findings)
{
    const struct health_server *server = check->server;
    const struct probe_status *status = probe_status(check->subscriber.probe);
    if (status->latency) /* The check has passed. */
        return;
    if (!status->runs)
        probe_refresh(check->subscriber.probe, uv_hrtime());
    const bool fails = has_only_failed(check) && (check->is_on_trial || prospect == STEERING_DOWN);
    const bool decides = !status->runs && (check->is_on_trial || prospect != STEERING_UP);
    if (!fails && !decides)
        return;
    AUTO_FREE char *path = xformat(
        "/noria-virtual-server:virtual-servers/virtual-server[name='%s']", server->service->name);
    AUTO_FREE char *cause =
        xformat("The check %s of %s port %" PRIu16, check->name, server->address, server->port);
    AUTO_FREE char *text = fails ? xformat("%s fails: %s", cause, status->error) : NULL;
    if (fails)
        evidence_add(findings, EVIDENCE_CHECK, path, cause, text);
    else
        evidence_add(findings, EVIDENCE_AWAITED, path, "checks", "");
}

void health_add_evidence(void *arg, json_t *findings)
{
    const struct health_engine *engine = arg;
    for (const struct health_service *service = NULL;
         (service = hash_table_next(&engine->services, service));) {
        const enum steering_health prospect = find_prospect(service);
        for (size_t i = 0; i < service->server_count && !service->suspended; i++) {
            const struct health_server *server = &service->servers[i];
            for (size_t c = 0; c < server->check_count && !server_is_out(server); c++)
                add_check(&server->checks[c], prospect, findings);
        }
    }
}

void health_hold_new_servers(const struct health_service *from, struct health_service *to)
{
    const struct agent *agent = to->engine->backend->agent;
    /* The commit becomes pending after this step, so a pending one means its rollback. */
    if (!evidence_is_wanted(agent) || confirmed_is_pending(agent->confirmed) ||
        find_prospect(to) != STEERING_UP || to->quorum > 1)
        return;
    for (size_t i = 0; i < to->server_count; i++) {
        struct health_server *server = &to->servers[i];
        if (server->health != STEERING_UNCHECKED ||
            service_find_server(from, server->address, server->port))
            continue;
        for (size_t c = 0; c < server->check_count; c++)
            if (server->checks[c].verdict.state == STEERING_UNCHECKED)
                server->checks[c].verdict.state = server->raw = server->health = STEERING_DOWN;
    }
}
