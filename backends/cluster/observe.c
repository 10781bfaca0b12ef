/*
 * Gathers the input for cluster_judge(), which evaluates the cluster's health, and publishes the
 * resulting status conditions.
 *
 * pacemaker and Heartbeat report changes by themselves. A timer covers two things that cause no
 * event: the permissions of the key file, and a resource manager that hangs. Each query of the
 * resource manager starts a process, so the timer queries it only if a cluster is configured.
 */
#include <sys/stat.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "agent/event/conditions.h"
#include "agent/group/group.h"
#include "agent/readiness/report_format.h"
#include "agent/replica/peers.h"
#include "backends/cluster/cluster.h"
#include "backends/cluster/judge.h"
#include "backends/cluster/takeover.h"
#include "backends/cluster/virtual_servers.h"
#include "backends/cluster/volume_services.h"
#include "base/milliseconds.h"

#define AGAIN_MS 25000

/* The interval of the looks at virtual servers that the cluster has started on this node. */
#define SERVERS_MS 3000

/*
 * How long a cluster state counts as fresh. This allows for the 15 s that a reply may take, after
 * which the engine itself reports the timeout.
 */
#define FRESH_MS (AGAIN_MS + 20000)

static void on_due(uv_timer_t *timer)
{
    struct cluster *cluster = timer->data;
    if (cluster->configured && cluster->engine->ask)
        cluster->engine->ask(cluster->watcher);
    cluster_observe(cluster);
    cluster_maintenance_follow(cluster);
}

static const char *find_exposed_key(const struct cluster *cluster)
{
    struct stat file;
    const char *key = cluster->engine->key;
    return !stat(key, &file) && file.st_mode & (S_IRGRP | S_IROTH) ? key : NULL;
}

/*
 * Return the name of the Heartbeat node that an operator has put into standby, according to the
 * agent's stored records, or NULL. Heartbeat moves the resources away, but does not remember the
 * standby itself.
 */
static const char *find_standby(const struct cluster *cluster)
{
    for (size_t i = 0; cluster->engine->by_files && i < cluster->state->node_count; i++) {
        const char *name = cluster->state->nodes[i].name;
        struct order order;
        orders_read(cluster->orders.books[CLUSTER_BOOK_STANDBY].orders, name, &order);
        if (order.kind)
            return name;
    }
    return NULL;
}

/*
 * Return the time at which the cluster state becomes stale. Return 0 (never) if the engine is not
 * being polled, or has reported that the state is unknown.
 */
static int64_t find_fresh_until(struct cluster *cluster)
{
    struct cluster_seat *seat = cluster->seats;
    while (seat->engine != cluster->engine)
        seat++;
    if (cluster->configured && cluster_manager_runs(cluster))
        return seat->host.answered + FRESH_MS;
    seat->host.answered = milliseconds_now();
    return 0;
}

static uint64_t find_resting(const struct cluster *cluster)
{
    const struct cluster_state *state = cluster->state;
    uint64_t resting = 0;
    for (size_t i = 0; state && i < state->node_count && i < 64; i++)
        if (readiness_member_in_maintenance(cluster->backend->agent, state->nodes[i].name))
            resting |= UINT64_C(1) << i;
    return resting;
}

/* Whether the cluster may have a node that is neither this node nor a member of its group. */
static bool has_outsiders(const struct cluster *cluster, const struct snapshot *running)
{
    const struct agent *agent = cluster->backend->agent;
    struct group_member members[GROUP_MEMBERS_MAX];
    const size_t count = agent->group ? group_members(agent->group, members) : 0;
    const size_t configured = lookup_list(agent->schema, running, CLUSTER_TOP "/node").count;
    const bool runs = cluster->state && cluster_manager_runs(cluster);
    const size_t nodes = runs ? cluster->state->node_count : configured;
    size_t inside = !count;
    for (size_t i = 0; i < count; i++)
        inside += cluster_node_find(cluster->state, members[i].name) ||
                  lookup_node(agent->schema, running, CLUSTER_TOP "/node", members[i].name);
    return !nodes || inside < nodes;
}

static void on_servers_due(uv_timer_t *timer)
{
    cluster_observe(timer->data);
}

/* Add this node's notes to the parts of its report, and judge those of the other members. */
static void exchange_notes(const struct cluster *cluster, const struct cluster_facts *facts,
                           json_t *parts, struct judgement *judgement)
{
    json_t *notes = json_object();
    json_object_update(notes, cluster->notes);
    if (facts->state && cluster_state_runs(facts->state) &&
        cluster_servers_exchange(cluster->backend->agent, facts, notes, judgement))
        uv_timer_start(cluster->servers_due, on_servers_due, SERVERS_MS, 0);
    json_object_set_new(parts, REPORT_NOTES, notes);
}

void cluster_observe(struct cluster *cluster)
{
    const struct cluster_state *state = cluster->state;
    if (cluster->ending || (cluster->watcher && !state)) /* The engines have not reported yet. */
        return;
    const bool runs = state && state->engine;
    AUTO_SNAPSHOT struct snapshot *running =
        cluster->applied ? snapshot_ref(cluster->applied) : agent_running(cluster->backend->agent);
    cluster->configured = cluster_is_configured(cluster->backend->schema, running);
    cluster->had_quorum =
        runs && !state->sample && (cluster->had_quorum || state->quorate == CLUSTER_YES);
    cluster->is_new = cluster->is_new && !cluster->had_quorum;
    const struct cluster_facts facts = {.schema = cluster->backend->schema,
                                        .configuration = running,
                                        .resting = find_resting(cluster),
                                        .state = state,
                                        .rival = cluster->rival,
                                        .exposed_key = runs ? find_exposed_key(cluster) : NULL,
                                        .standby = runs ? find_standby(cluster) : NULL,
                                        .elects = !cluster->engine->by_files,
                                        .had_quorum = cluster->had_quorum,
                                        .is_new = cluster->is_new,
                                        .unfinished = cluster->founding.unfinished,
                                        .committing = cluster->drift.commits,
                                        .outsiders = has_outsiders(cluster, running),
                                        .sights = json_object()};
    struct judgement judgement = {.table = &cluster_conditions,
                                  .fresh_until = find_fresh_until(cluster)};
    cluster_judge(&facts, &judgement);
    json_t *parts =
        replica_in_group(cluster->backend->agent) ? cluster_takeover_report(&facts) : json_object();
    json_object_set_new(parts, REPORT_MOVING, json_boolean(cluster->orders.moving));
    if (replica_in_group(cluster->backend->agent))
        exchange_notes(cluster, &facts, parts, &judgement);
    readiness_set_cluster(cluster->backend->agent, parts);
    readiness_set_sights(cluster->backend->agent, SERVICE_RESOURCE, facts.sights);
    conditions_publish(cluster->backend->agent, CLUSTER_TOP, &judgement);
    cluster_takeover_publish(cluster->backend->agent, &facts);
    cluster_services_publish(cluster->backend->agent, &facts);
    /* The storage backend starts no locks in a sample that a commit is about to replace. */
    standing_set(cluster->backend->agent, "cluster-sample", "", runs && state->sample);
    if (!runs)
        uv_timer_stop(&cluster->due);
    else if (!uv_is_active((uv_handle_t *)&cluster->due))
        uv_timer_start(&cluster->due, on_due, AGAIN_MS, AGAIN_MS);
}
