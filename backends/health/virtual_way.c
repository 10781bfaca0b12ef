#include "backends/health/virtual_way.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/steering/ways.h"
#include "backends/health/engine.h"
#include "backends/health/io/return_path.h"

/*
 * How long a check waits for the IPVS service that forwards its firewall mark. That service may not
 * be ready yet right after the commit that adds it.
 */
#define PATIENCE (5 * HEALTH_SECOND)

/* The result of checking the real server's own address. */
enum own_answer { OWN_UNKNOWN, OWN_ANSWERS, OWN_FAILS };

struct virtual_way {
    struct agent *agent;
    char *virtual_server, *server; /* With `port`, these identify the real server. Owned. */
    uint16_t port;
    bool tunnel;
    /* When waiting for IPVS began, in uv_hrtime() time, or 0 if it is ready. */
    uint64_t waits_since;
    /*
     * The subscription to a second check, of the real server's own address. It is active while the
     * check through the virtual address gets no reply.
     */
    struct probe_subscriber own;
    enum own_answer answer;
};

static bool note_own(struct probe_subscriber *subscriber, const struct probe_result *result)
{
    struct virtual_way *way =
        (struct virtual_way *)((char *)subscriber - offsetof(struct virtual_way, own));
    way->answer = result->ending == CHECK_PASSED ? OWN_ANSWERS : OWN_FAILS;
    return false;
}

enum outcome virtual_way_new(struct health_engine *engine, const struct probe_wish *wish,
                             struct virtual_way **result, struct error *err)
{
    struct virtual_way *way = *result = xcalloc(1, sizeof(*way));
    way->agent = engine->backend->agent;
    way->virtual_server = xstrdup(wish->virtual_name);
    way->server = xstrdup(wish->server);
    way->port = (uint16_t)strtoul(wish->server_port, NULL, 10);
    way->tunnel = wish->tunnel;
    way->own.noted = note_own;
    struct probe_wish straight = *wish;
    straight.target.address = wish->target.toward;
    straight.target.toward = (union socket_address){.any.sa_family = AF_UNSPEC};
    return probe_acquire(engine, &straight, &way->own.probe, err);
}

void virtual_way_free(struct virtual_way *way)
{
    if (!way)
        return;
    probe_release(way->own.probe);
    free(way->virtual_server);
    free(way->server);
    free(way);
}

static const struct way *find(const struct virtual_way *way)
{
    struct steering_key key = {way->virtual_server, way->server, way->port, false};
    return ways_find(steering_ways(way->agent), &key);
}

bool virtual_way_take(struct virtual_way *way, struct check_target *target)
{
    const struct way *found = find(way);
    if (!found || !found->ready)
        return false;
    target->mark = found->mark;
    target->director = found->director;
    way->waits_since = 0;
    return true;
}

bool virtual_way_waits(struct virtual_way *way, uint64_t now)
{
    if (!way->waits_since)
        way->waits_since = now;
    return now - way->waits_since < PATIENCE;
}

const char *virtual_way_lack(const struct virtual_way *way)
{
    const struct way *found = find(way);
    return found && !found->mark ? "no firewall mark is left: widen health-engine/check-marks"
                                 : "IPVS has no service for its firewall mark: look at the "
                                   "director's state";
}

/* Describe the likely fault of a real server that replies only on its own address. */
static void explain(const struct virtual_way *way, const struct probe_result *result,
                    const char *address, char *error)
{
    const char *question = result->silence == PROBE_REFUSED ? "does its service listen there?"
                           : way->tunnel ? "has it a tunnel interface and the address?"
                                         : "is the address on its loopback?";
    snprintf(error, CHECK_ERROR_SIZE,
             "answers on its own address, but not for the virtual address %s: %s", address,
             question);
}

void virtual_way_judge(struct virtual_way *way, const struct check_target *target,
                       struct probe_result *result, char *error)
{
    char address[INET6_ADDRSTRLEN], text[CHECK_ERROR_SIZE];
    if (result->ending == CHECK_PASSED || result->silence == PROBE_HEARD) {
        virtual_way_rest(way);
        return;
    }
    if (result->ending != CHECK_FAILED)
        return;
    check_address_text(&target->address, address);
    if (result->silence == PROBE_SILENT && return_path_is_shut(target, text)) {
        result->ending = CHECK_UNABLE;
        strcpy(error, text);
    } else if (way->answer == OWN_ANSWERS) {
        explain(way, result, address, error);
    } else {
        snprintf(error, CHECK_ERROR_SIZE, "%.90s (virtual address %s)",
                 result->error ? result->error : "no answer", address);
    }
    result->error = error;
    probe_subscribe(&way->own);
}

void virtual_way_rest(struct virtual_way *way)
{
    probe_unsubscribe(&way->own);
    way->answer = OWN_UNKNOWN;
}
