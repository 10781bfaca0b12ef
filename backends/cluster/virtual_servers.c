#include "backends/cluster/virtual_servers.h"

#include <stdio.h>

#include "agent/datastore/lookup.h"
#include "agent/event/published.h"
#include "agent/readiness/notes.h"
#include "agent/steering/serving.h"
#include "backends/cluster/model/paths.h"
#include "base/milliseconds.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"

/* The key of a note. It cannot clash with the name of a resource, which has no space. */
#define KEY "virtual-server %s"

static void tell_outage(const struct cluster_facts *facts, const struct condition *condition,
                        json_t *notes)
{
    char name[256];
    if (!condition->outage || milliseconds_now() < condition_due(condition) ||
        sscanf(condition->resource, SERVERS "[name='%255[^']", name) != 1 ||
        !leaf_is(lookup_node(facts->schema, facts->configuration, SERVERS, name), "enabled",
                 "false"))
        return;
    AUTO_FREE char *key = xformat(KEY, name);
    json_object_set_new(notes, key, json_integer(1));
}

static void tell_outages(struct agent *agent, const struct cluster_facts *facts, json_t *notes)
{
    size_t count = 0;
    AUTO_FREE struct published **all = conditions_take(agent, &count);
    for (size_t i = 0; i < count; i++) {
        for (size_t k = 0; k < all[i]->judgement.count; k++)
            tell_outage(facts, &all[i]->judgement.conditions[k], notes);
        published_unref(all[i]);
    }
}

static void judge_notes(const struct agent *agent, const struct cluster_state *state,
                        const char *name, struct judgement *judgement)
{
    AUTO_FREE char *key = xformat(KEY, name);
    for (size_t i = 0; i < state->node_count; i++) {
        const char *node = state->nodes[i].name;
        if (!readiness_member_note(agent, node, SERVICE_RESOURCE, key))
            continue;
        judgement_add(judgement, KIND_SERVER_DOWN, CLUSTER_TOP,
                      "The virtual server %s serves no client on %s.", name, node);
        judgement_qualify(judgement, name);
    }
}

bool cluster_servers_exchange(struct agent *agent, const struct cluster_facts *facts, json_t *notes,
                              struct judgement *judgement)
{
    bool serves = false;
    EACH_ENTRY(facts->schema, facts->configuration, SERVERS, entry) {
        if (!leaf_is(entry->node, "enabled", "false"))
            continue;
        if (steering_serves(agent, entry->node))
            serves = true;
        else
            judge_notes(agent, facts->state, leaf_value(entry->node, "name"), judgement);
    }
    if (serves)
        tell_outages(agent, facts, notes);
    return serves;
}
