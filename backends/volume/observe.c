/*
 * Gathers the observed state of each DRBD resource, has volume_judge() derive its conditions (such
 * as faults), and publishes those conditions and the resource's role.
 */
#include <stdio.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/event/conditions.h"
#include "agent/readiness/notes.h"
#include "backends/volume/judge.h"
#include "backends/volume/judge_kinds.h"
#include "backends/volume/moves.h"
#include "backends/volume/use/mounts.h"
#include "base/clock.h"

#define PATH_SIZE (DRBD_NAME_SIZE + 64)

static const char *path_of(const char *name, char path[PATH_SIZE])
{
    snprintf(path, PATH_SIZE, VOLUME_RESOURCE "[name='%s']", name);
    return path;
}

/*
 * Keep the flags `split_brain` and `refused` set until all peers replicate. Reaching the state
 * "Connected" is not enough, because DRBD detects both problems only after it has connected.
 */
static void remember_peers(struct volume *volume, struct volume_runtime *runtime,
                           const struct volume_observation *seen)
{
    struct agent *agent = volume->backend->agent;
    bool apart = !seen->resource->connection_count;
    for (size_t i = 0; i < seen->resource->connection_count; i++)
        apart = apart || !drbd_replicates(&seen->resource->connections[i]);
    const bool split =
        apart && (runtime->split_brain ||
                  condition_has_alarm(agent, volume_split_brain_kind, seen->path, NULL, NULL));
    runtime->refused = apart && !split &&
                       (runtime->refused ||
                        condition_has_alarm(agent, volume_refused_kind, seen->path, NULL, NULL));
    runtime->awaits_peers = runtime->awaits_peers && apart;
    if (split == runtime->split_brain)
        return;
    uv_mutex_lock(&volume->lock);
    runtime->split_brain = split;
    uv_mutex_unlock(&volume->lock);
}

static bool claims_newest(const struct volume *volume, const struct volume_runtime *runtime)
{
    struct volume_facts facts = volume_facts_of(drbd_resource_find(&volume->table, runtime->name));
    volume_recall(runtime, &facts);
    return volume->table.complete && policy_claims_newest(&facts);
}

static bool starts_services(const struct volume *volume, const struct volume_runtime *runtime)
{
    struct ledger_service service;
    if (runtime->settled || !drbd_is_primary(drbd_resource_find(&volume->table, runtime->name)))
        return false;
    EACH_OWN_SERVICE(volume_node_of(volume, runtime->name), node)
        if (!ledger_service_get(runtime->ledger, leaf_value(node, "name"), &service) ||
            service.state != SERVICE_RUNNING)
            return true;
    return false;
}

/*
 * Announce to the other group members what this node is doing with a resource, such as an
 * operator's order to disconnect. An order that has ended is still announced until the DRBD peers
 * have had time to reconnect.
 */
void volume_tell_work(struct volume *volume, struct volume_runtime *runtime)
{
    static const unsigned work[] = {[VOLUME_ORDER_DOWN] = WORK_DOWN,
                                    [VOLUME_ORDER_DISCONNECT] = WORK_DISCONNECT,
                                    [VOLUME_ORDER_PAUSE_SYNC] = WORK_PAUSE_SYNC};
    const uint64_t now = uv_now(volume->backend->loop);
    const bool releases = runtime->releasing && !runtime->release_failed;
    if (runtime->order.kind || !runtime->awaits_peers ||
        (now - runtime->ordered_at) / 1000 >= START_SECONDS) {
        runtime->told_order = runtime->order.kind;
        runtime->ordered_at = now;
    }
    readiness_set_note(volume->backend->agent, SERVICE_VOLUME, runtime->name,
                       work[runtime->told_order] | (releases ? WORK_RELEASE : 0) |
                           volume_find_failed_release(volume, runtime) |
                           (claims_newest(volume, runtime) ? WORK_AHEAD : 0) |
                           (runtime->yield.gave_up ? WORK_GAVE_UP : 0) |
                           (starts_services(volume, runtime) ? WORK_STARTS : 0) |
                           (runtime->succession.seeks_heir ? WORK_SEEKS_HEIR : 0));
}

void volume_tell_services(struct volume *volume, const struct volume_runtime *runtime, bool serves)
{
    struct ledger_service service;
    EACH_OWN_SERVICE(volume_node_of(volume, runtime->name), node) {
        if (!child_node(node, "check"))
            continue;
        AUTO_FREE char *path = allocated(lyd_path(node, LYD_PATH_STD, NULL, 0));
        const bool started =
            ledger_service_get(runtime->ledger, leaf_value(node, "name"), &service);
        standing_set(volume->backend->agent, STANDING_SERVICE, path,
                     serves && started && service.state == SERVICE_RUNNING);
    }
}

static void read_peers_work(struct agent *agent, struct volume_observation *seen)
{
    CHILDREN(seen->node, "node", node) {
        const char *name = leaf_value(node, "name");
        const unsigned work =
            readiness_member_note(agent, name, SERVICE_VOLUME, seen->runtime->name) |
            (readiness_member_in_maintenance(agent, name) ? WORK_MAINTENANCE : 0);
        seen->recovering |= work & WORK_GAVE_UP;
        if (work && strcmp(name, seen->own) != 0 && seen->peer_count < VOLUME_NODES_MAX)
            seen->peers[seen->peer_count++] = (struct volume_peer_work){name, work};
    }
}

/* In maintenance, the node is not meant to take over. */
static enum standing_takeover find_takeover(struct agent *agent,
                                            const struct volume_observation *seen)
{
    if (readiness_in_maintenance(agent) || !leaf_flag(seen->node, "enabled"))
        return TAKEOVER_POSSIBLE;
    return standing_get(agent, STANDING_TAKEOVER, seen->runtime->name,
                        volume_is_clustered(seen->node) ? TAKEOVER_UNKNOWN : TAKEOVER_POSSIBLE);
}

/*
 * Record whether a primary has lost a service or a mount that the agent had set up. What a commit
 * is still adding does not count, since a cluster manager would take the whole volume away for it.
 */
static void note_outage(struct volume *volume, struct volume_runtime *runtime,
                        const struct volume_observation *seen)
{
    const struct ledger *ledger = runtime->ledger;
    const bool serves = drbd_is_primary(seen->resource) && !seen->busy;
    const struct ledger_service *failed = serves ? ledger_find_failed(ledger) : NULL;
    uv_mutex_lock(&volume->lock);
    volume_fail(runtime->outage, "%s", failed ? failed->fault : "");
    for (size_t i = 0; serves && seen->mounts && i < ledger->mount_count; i++)
        if (!volume_is_mounted(seen->mounts, ledger->mounts[i].minor, NULL))
            volume_fail(runtime->outage, "%s is not mounted any more.", ledger->mounts[i].point);
    uv_mutex_unlock(&volume->lock);
}

/*
 * Evaluate the health of one resource, and publish its conditions.
 * @param mounts Caches the node's mount list, so that the list is read once for all resources.
 */
static void observe(struct volume *volume, struct volume_runtime *runtime, char **mounts)
{
    char path[PATH_SIZE];
    const uint64_t now = uv_now(volume->backend->loop);
    struct judgement judgement = {.table = &volume_conditions};
    struct volume_observation seen = {.own = volume->node,
                                      .path = path_of(runtime->name, path),
                                      .node = volume_node_of(volume, runtime->name),
                                      .runtime = runtime,
                                      .known = volume->table.complete,
                                      .now = clock_now()};
    if (!seen.node)
        return;
    if (seen.known) {
        seen.resource = drbd_resource_find(&volume->table, runtime->name);
        standing_set(volume->backend->agent, STANDING_VOLUME, runtime->name,
                     drbd_is_primary(seen.resource) ? STANDING_MASTER : STANDING_BACKUP);
        volume_tell_services(volume, runtime, drbd_is_primary(seen.resource));
    }
    if (seen.known && (!seen.resource || runtime->order.kind == VOLUME_ORDER_DISCONNECT)) {
        runtime->came_up = now;
        runtime->awaits_peers = true;
    }
    if (seen.resource)
        remember_peers(volume, runtime, &seen);
    if (!*mounts && drbd_is_primary(seen.resource) && volume_has_file_system(seen.node))
        *mounts = volume_mounts();
    seen.mounts = *mounts;
    seen.tools_fault = volume->backend->reason;
    seen.busy = volume_is_busy(volume, runtime->name);
    seen.wanted = volume_wanted_role(volume, seen.node);
    seen.age = runtime->came_up ? (now - runtime->came_up) / 1000 : UINT_MAX;
    seen.takeover = find_takeover(volume->backend->agent, &seen);
    seen.maintenance = readiness_in_maintenance(volume->backend->agent);
    seen.members = readiness_peers(volume->backend->agent, SERVICE_VOLUME, runtime->name);
    note_outage(volume, runtime, &seen);
    volume_tell_work(volume, runtime);
    read_peers_work(volume->backend->agent, &seen);
    seen.recovering = (seen.recovering || (*runtime->instance && now < runtime->yields_until)) &&
                      !runtime->yield.works_since;
    seen.starting = starts_services(volume, runtime);
    runtime->sight = volume_judge_sight(&seen);
    volume_judge(&seen, &judgement);
    conditions_publish(volume->backend->agent, path, &judgement);
}

/* @param removed The name of a resource to leave out, or "". */
static void tell_sights(const struct volume *volume, const char *removed)
{
    json_t *sights = json_object();
    for (size_t i = 0; i < volume->runtime_count; i++)
        json_object_set_new(sights, volume->runtimes[i].name,
                            json_integer(volume->runtimes[i].sight));
    json_object_del(sights, removed);
    readiness_set_sights(volume->backend->agent, SERVICE_VOLUME, sights);
}

void volume_observe(struct volume *volume, const char *name)
{
    AUTO_FREE char *mounts = NULL;
    for (size_t i = 0; i < volume->runtime_count; i++)
        if (!name || !strcmp(volume->runtimes[i].name, name))
            observe(volume, &volume->runtimes[i], &mounts);
    tell_sights(volume, "");
}

void volume_observe_removal(struct volume *volume, const char *name)
{
    char path[PATH_SIZE];
    conditions_forget(volume->backend->agent, &volume_conditions, path_of(name, path));
    standing_set(volume->backend->agent, STANDING_VOLUME, name, STANDING_UNKNOWN);
    readiness_set_note(volume->backend->agent, SERVICE_VOLUME, name, 0);
    tell_sights(volume, name);
}
