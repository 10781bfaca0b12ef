#include "backends/cluster/volume_services.h"

#include "agent/datastore/lookup.h"
#include "agent/steering/standing.h"
#include "backends/cluster/judge_resources.h"
#include "backends/cluster/volumes.h"

void cluster_services_judge(const struct cluster_facts *facts, struct judgement *judgement)
{
    EACH_ENTRY(facts->schema, facts->configuration, CLUSTER_VOLUME, entry)
        CHILDREN(entry->node, "service", service) {
            const char *name = leaf_value(service, "cluster-resource");
            if (name && !facts->committing && !cluster_resource_find(facts->state, name))
                judgement_add(judgement, KIND_RESOURCE_MISSING,
                              cluster_status_path("resource", name).text,
                              "A service of the volume %s names %s, but the cluster has no single "
                              "resource or member of that name. The service's check does not run.",
                              leaf_value(entry->node, "name"), name);
        }
}

/* Whether a resource runs on this node, and no order stops it or takes it from the cluster. */
static bool should_answer(const struct cluster_state *state, const char *name)
{
    const struct cluster_node *node = cluster_node_local(state);
    const struct cluster_resource *resource = cluster_resource_find(state, name);
    if (!node || node->state != CLUSTER_NODE_ONLINE || node->leaving || !resource ||
        resource->disabled || !resource->managed)
        return false;
    const struct cluster_place *place = cluster_place_find(resource, node->name);
    return place &&
           (place->state == CLUSTER_RESOURCE_STARTED || place->state == CLUSTER_RESOURCE_PROMOTED);
}

void cluster_services_publish(struct agent *agent, const struct cluster_facts *facts)
{
    if (!facts->state || facts->state->manager == CLUSTER_SERVICE_UNKNOWN)
        return;
    EACH_ENTRY(facts->schema, facts->configuration, CLUSTER_VOLUME, entry)
        CHILDREN(entry->node, "service", service) {
            const char *name = leaf_value(service, "cluster-resource");
            if (!name)
                continue;
            AUTO_FREE char *path = allocated(lyd_path(service, LYD_PATH_STD, NULL, 0));
            standing_set(agent, STANDING_SERVICE, path, should_answer(facts->state, name));
        }
}
