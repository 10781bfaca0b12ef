/*
 * The metrics of the cluster that this node belongs to, if any.
 */
#include "backends/cluster/metrics.h"

#include "backends/cluster/cluster.h"

static void add_summary(struct metric_table *table, const struct cluster_state *state)
{
    uint64_t online = 0, failed = 0;
    double *row = metric_table_add(table, NULL);
    for (size_t i = 0; i < state->node_count; i++)
        online += state->nodes[i].state == CLUSTER_NODE_ONLINE;
    for (size_t i = 0; i < state->resource_count; i++)
        failed += state->resources[i].failed;
    if (state->quorate != CLUSTER_UNTOLD)
        row[0] = metric_whole(state->quorate == CLUSTER_YES);
    row[1] = metric_whole(state->node_count);
    row[2] = metric_whole(online);
    row[3] = metric_whole(state->resource_count);
    row[4] = metric_whole(failed);
}

static enum outcome read_summary(struct backend *backend, const struct snapshot *running,
                                 struct metric_table *table, struct error *err)
{
    struct cluster_state *state = cluster_take_state(backend->data);
    if (state && state->engine)
        add_summary(table, state);
    cluster_state_unref(state);
    return DONE;
}

static enum outcome read_nodes(struct backend *backend, const struct snapshot *running,
                               struct metric_table *table, struct error *err)
{
    struct cluster_state *state = cluster_take_state(backend->data);
    for (size_t i = 0; state && state->engine && i < state->node_count; i++) {
        const struct cluster_node *node = &state->nodes[i];
        double *row = metric_table_add(table, (const char *[]){node->name});
        if (node->state != CLUSTER_NODE_UNKNOWN)
            row[0] = metric_whole(node->state == CLUSTER_NODE_ONLINE);
        if (node->managed)
            row[1] = metric_whole(node->resources);
    }
    cluster_state_unref(state);
    return DONE;
}

static const struct metric summary_metrics[] = {
    {"quorate", NULL, METRIC_GAUGE, "1 while this node's partition has quorum, else 0.", false},
    {"nodes", NULL, METRIC_GAUGE, "Nodes of the cluster.", false},
    {"nodes-online", NULL, METRIC_GAUGE, "Nodes that are online and may run resources.", false},
    {"resources", NULL, METRIC_GAUGE, "Resources of the cluster.", false},
    {"resources-failed", NULL, METRIC_GAUGE, "Resources that have failed.", false},
    {0},
};

static const struct metric node_metrics[] = {
    {"online", NULL, METRIC_GAUGE, "1 while the node is online, else 0.", false},
    {"resources", NULL, METRIC_GAUGE, "Resources that run on the node.", false},
    {0},
};

static const struct metric_source summary = {
    .resource = "cluster",
    .labels = (const char *const[]){NULL},
    .metrics = summary_metrics,
    .read = read_summary,
};

static const struct metric_source nodes = {
    .resource = "cluster-node",
    .labels = (const char *const[]){"node", NULL},
    .metrics = node_metrics,
    .read = read_nodes,
};

const struct metric_source *const cluster_metrics[] = {&summary, &nodes, NULL};
