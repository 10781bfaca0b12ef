#include "backends/health/former_checks.h"

#include <stdlib.h>

#include "agent/core/agent.h"
#include "agent/readiness/evidence.h"
#include "backends/health/service.h"

struct former_check {
    struct probe_subscriber subscriber; /* First. Holds a reference to the probe. */
    const struct health_server *server; /* The real server in the new service. */
    enum steering_health result;
};

/* The checks of one real server stand together. */
struct former_checks {
    struct former_check *list;
    size_t count, room;
    unsigned needed; /* The former value of health_service.needed. */
};

static bool note_result(struct probe_subscriber *subscriber, const struct probe_result *result)
{
    ((struct former_check *)subscriber)->result =
        result->ending == CHECK_PASSED ? STEERING_UP : STEERING_DOWN;
    return false;
}

/* A check that cannot run does not show that its server lives. */
static void note_unable(struct probe_subscriber *subscriber)
{
    ((struct former_check *)subscriber)->result = STEERING_DOWN;
}

void former_checks_keep(const struct health_service *from, struct health_service *to)
{
    if (!evidence_is_wanted(to->engine->backend->agent))
        return;
    struct former_checks *former = to->former = xcalloc(1, sizeof(*former));
    former->needed = from->needed;
    to->engine->former_count++;
    for (const struct health_server *old = from->servers; old < from->servers + from->server_count;
         old++) {
        const struct health_server *server = service_find_server(to, server_key(old));
        if (!server || server->is_removed)
            continue;
        for (size_t i = 0; old->health == STEERING_UP && i < old->check_count; i++)
            ARRAY_APPEND(former->list, former->count, former->room,
                         {{.probe = probe_share(old->checks[i].subscriber.probe),
                           .noted = note_result,
                           .unable = note_unable},
                          .server = server});
    }
}

/*
 * Return what the checks of a real server have shown since the commit.
 * @param[out] failing A check that has failed, and has never passed. It stays unchanged for none.
 */
static enum steering_health try_new(const struct health_server *server,
                                    const struct health_check **failing)
{
    struct verdict_count count = {.total = (unsigned)server->check_count};
    for (const struct health_check *check = server->checks; check < server->checks + count.total;
         check++) {
        const struct probe_status *status = probe_status(check->subscriber.probe);
        if (status->latency || (status->runs && !status->failures))
            count.up++;
        else if (status->failures >= FAILURES_NEEDED)
            count.down++;
        if (!status->latency && status->failures)
            *failing = check;
    }
    return count.total ? verdict_of_checks(&count, server->service->needed, STEERING_UNCHECKED)
                       : STEERING_UP;
}

/* Run `total` former checks of one real server, and return what they have shown so far. */
static enum steering_health try_former(struct former_check *checks, unsigned total, unsigned needed)
{
    struct verdict_count count = {.total = total};
    for (struct former_check *check = checks; check < checks + total; check++) {
        probe_subscribe(&check->subscriber);
        if (check->result == STEERING_UNCHECKED)
            probe_refresh(check->subscriber.probe, uv_hrtime());
        count.up += check->result == STEERING_UP;
        count.down += check->result == STEERING_DOWN;
    }
    return verdict_of_checks(&count, needed, STEERING_UNCHECKED);
}

static bool is_many(size_t count, size_t alive)
{
    return count > 1 && 2 * count >= alive;
}

struct former_verdict former_checks_compare(const struct health_service *service)
{
    const struct former_checks *former = service->former;
    const struct health_check *proof = NULL;
    size_t alive = 0, harmed = 0, open = 0;
    for (size_t first = 0, end = 0; former && first < former->count; first = end) {
        const struct health_server *server = former->list[first].server;
        const struct health_check *failing = NULL;
        while (end < former->count && former->list[end].server == server)
            end++;
        const enum steering_health now = try_new(server, &failing);
        const enum steering_health before =
            failing ? try_former(&former->list[first], (unsigned)(end - first), former->needed)
                    : STEERING_UNCHECKED;
        if (server_is_out(server) || before == STEERING_DOWN)
            continue;
        alive++;
        if (now == STEERING_DOWN && before == STEERING_UP) {
            harmed++;
            proof = failing;
        } else {
            open += now != STEERING_UP;
        }
    }
    return (struct former_verdict){is_many(harmed, alive) ? proof : NULL,
                                   is_many(harmed + open, alive)};
}

void former_checks_drop(struct health_service *service)
{
    AUTO_FREE struct former_checks *former = TAKE(service->former);
    if (!former)
        return;
    for (size_t i = 0; i < former->count; i++) {
        probe_unsubscribe(&former->list[i].subscriber);
        probe_release(former->list[i].subscriber.probe);
    }
    free(former->list);
    service->engine->former_count--;
}

void former_checks_review(void *arg)
{
    struct health_engine *engine = arg;
    if (!engine->former_count || evidence_is_wanted(engine->backend->agent))
        return;
    for (struct health_service *service = NULL;
         (service = hash_table_next(&engine->services, service));)
        former_checks_drop(service);
}
