#include "backends/health/evidence.h"

#include <inttypes.h>

#include "agent/readiness/evidence.h"
#include "backends/health/service.h"

static void add_check(const struct health_check *check, json_t *findings)
{
    const struct health_server *server = check->server;
    const struct probe_status *status = probe_status(check->subscriber.probe);
    if (status->latency) /* The check has passed. */
        return;
    if (!status->runs)
        probe_refresh(check->subscriber.probe, uv_hrtime());
    const bool fails = status->error && check->is_on_trial && !server->service->needed;
    if (!fails && server->health == STEERING_DOWN)
        return;
    AUTO_FREE char *path = xformat(
        "/noria-virtual-server:virtual-servers/virtual-server[name='%s']", server->service->name);
    AUTO_FREE char *cause =
        xformat("The check %s of %s port %" PRIu16, check->name, server->address, server->port);
    AUTO_FREE char *text = fails ? xformat("%s fails: %s", cause, status->error) : NULL;
    if (fails)
        evidence_add(findings, EVIDENCE_CHECK, path, cause, text);
    else
        evidence_add(findings, EVIDENCE_PENDING, path, "checks", "");
}

void health_add_evidence(void *arg, json_t *findings)
{
    const struct health_engine *engine = arg;
    for (const struct health_service *service = NULL;
         (service = hash_table_next(&engine->services, service));)
        for (size_t i = 0; i < service->server_count && !service->suspended; i++) {
            const struct health_server *server = &service->servers[i];
            for (size_t c = 0; c < server->check_count && !server_is_out(server); c++)
                add_check(&server->checks[c], findings);
        }
}
