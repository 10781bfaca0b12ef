/*
 * Gathers what the judge needs, and publishes a judgement and the role of each resource.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/event/conditions.h"
#include "backends/volume/judge.h"
#include "backends/volume/use/mounts.h"
#include "base/clock.h"

#define PATH_SIZE (DRBD_NAME_SIZE + 64)

static const char *path_of(const char *name, char path[PATH_SIZE])
{
    snprintf(path, PATH_SIZE, VOLUME_RESOURCE "[name='%s']", name);
    return path;
}

/* A split brain and a refusal last until all peers replicate. DRBD finds both after "Connected". */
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

/* @param mounts The node's, which are read once for all resources. */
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
    volume_judge(&seen, &judgement);
    conditions_publish(volume->backend->agent, path, &judgement);
}

void volume_observe(struct volume *volume, const char *name)
{
    char *mounts = NULL;
    for (size_t i = 0; i < volume->runtime_count; i++)
        if (!name || !strcmp(volume->runtimes[i].name, name))
            observe(volume, &volume->runtimes[i], &mounts);
    free(mounts);
}

void volume_observe_removal(struct volume *volume, const char *name)
{
    char path[PATH_SIZE];
    conditions_forget(volume->backend->agent, &volume_conditions, path_of(name, path));
    standing_set(volume->backend->agent, STANDING_VOLUME, name, STANDING_UNKNOWN);
}
