#include "backends/cluster/watched.h"

#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/cluster/judge_resources.h"
#include "backends/cluster/model/paths.h"

/* The time in which the first operation of a transition shows in the cluster's state. */
#define TRANSITION_BEGINS_MS 5000

static size_t count(const struct watch_setting *setting, const struct snapshot *snapshot,
                    const char *list)
{
    return lookup_list(setting->schema, snapshot, list).count;
}

/* A cluster cannot be founded on trial. */
static struct watch_need judge_node(const struct watch_setting *setting)
{
    return (struct watch_need){
        .kind = count(setting, setting->before, CLUSTER_TOP "/node") ? NEED_WATCH : NEED_NO_TRIAL,
        .effect_ms = TRANSITION_BEGINS_MS};
}

/* A further fencing device harms nothing if it fails. One that replaces another must work. */
static struct watch_need judge_resource(const struct watch_setting *setting)
{
    const char *list = CLUSTER_TOP "/resource", *name = leaf_value(setting->entry, "name");
    struct watch_need need = {.kind = NEED_WATCH, .effect_ms = TRANSITION_BEGINS_MS};
    if (!lookup_entry(setting->schema, setting->before, list, name) &&
        count(setting, setting->after, list) > count(setting, setting->before, list))
        need.newcomer = xstrdup(cluster_status_path("resource", name).text);
    return need;
}

static struct watch_need judge_other(const struct watch_setting *setting)
{
    return (struct watch_need){.kind = NEED_WATCH, .effect_ms = TRANSITION_BEGINS_MS};
}

const struct watch_part cluster_watched[] = {
    {CLUSTER_TOP "/node", .judge = judge_node},
    {CLUSTER_TOP "/resource", .judge = judge_resource},
    {"/noria-cluster:", .judge = judge_other},
    {0},
};
