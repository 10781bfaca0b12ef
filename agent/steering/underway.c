#include "agent/steering/underway.h"

#include <stdlib.h>

#include "agent/datastore/lookup.h"
#include "agent/steering/internal.h"

/* These end what a dead member or a failed commit has left. */
constexpr uint64_t CLAIM_MS = 15000;
constexpr uint64_t COMMIT_MS = 5000;

struct claim {
    struct claim *next;
    uint32_t member;
    json_int_t serial;
    json_t *text; /* Owned. It has the strings of `target`. */
    struct steering_target target;
    uint64_t end; /* By uv_now(). */
};

static uint64_t now_of(const struct steering *steering)
{
    return uv_now(&steering->agent->loop);
}

static void drop(struct claim **place)
{
    struct claim *claim = *place;
    *place = claim->next;
    json_decref(claim->text);
    free(claim);
}

void underway_claim(struct steering *steering, uint32_t member, json_int_t serial, json_t *target)
{
    struct claim claim = {steering->claims, member, serial, .end = now_of(steering) + CLAIM_MS};
    if (!target_of_json(target, &claim.target))
        return;
    claim.text = json_incref(target);
    steering->claims = xmemdup(&claim, sizeof(claim));
}

void underway_release(struct steering *steering, uint32_t member, json_int_t serial)
{
    for (struct claim **place = &steering->claims; *place;)
        if (((*place)->member == member && (*place)->serial == serial) ||
            (*place)->end <= now_of(steering))
            drop(place);
        else
            place = &(*place)->next;
}

bool underway_takes_out(const struct steering *steering, const struct lyd_node *node)
{
    for (const struct claim *claim = steering ? steering->claims : nullptr; claim;
         claim = claim->next)
        if (claim->end > now_of(steering) && target_covers(&claim->target, node))
            return true;
    return false;
}

void underway_expect_commit(struct agent *agent, struct snapshot *target)
{
    struct steering *steering = agent->steering;
    snapshot_unref(steering->expected);
    steering->expected = target ? snapshot_ref(target) : nullptr;
    steering->expected_until = now_of(steering) + COMMIT_MS;
}

const struct lyd_node *underway_find_server(const struct steering *steering, const char *name)
{
    const struct agent *agent = steering->agent;
    const struct change_set *newest = serving_newest_commit(steering);
    const struct snapshot *coming = newest ? newest->after : nullptr, *present = agent->running;
    if (!coming && steering->expected && steering->expected_until > now_of(steering)) {
        coming = steering->expected;
        present = steering_typed(agent);
    }
    const struct lyd_node *server =
        coming ? lookup_node(agent->schema, coming, STEERING_SERVERS, name) : nullptr;
    return server != lookup_node(agent->schema, present, STEERING_SERVERS, name) ? server : nullptr;
}

void underway_clear(struct steering *steering)
{
    while (steering->claims)
        drop(&steering->claims);
    snapshot_unref(TAKE(steering->expected));
}
