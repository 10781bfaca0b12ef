/*
 * Metrics of the compute pool, from the controller's last report.
 */
#include "backends/compute/metrics.h"

#include "backends/compute/compute.h"

static void add_pool(struct metric_table *table, const struct compute_view *view)
{
    uint64_t serving = 0, drained = 0, down = 0;
    double *row = metric_table_add(table, NULL);
    row[0] = metric_whole(view->state != NULL);
    if (!view->state)
        return;
    for (size_t i = 0; i < view->state->node_count; i++) {
        const struct compute_node *node = &view->state->nodes[i];
        serving += compute_node_serves(node);
        drained += (node->flags & COMPUTE_DRAIN) != 0;
        down += node->base == COMPUTE_DOWN;
    }
    row[1] = metric_whole(view->state->node_count);
    row[2] = metric_whole(serving);
    row[3] = metric_whole(drained);
    row[4] = metric_whole(down);
    if (!view->figures.known)
        return;
    row[5] = metric_whole(view->figures.pending);
    row[6] = metric_whole(view->figures.running);
    row[7] = view->figures.last_cycle / 1e6;
    row[8] = metric_whole(view->figures.completed);
    row[9] = metric_whole(view->figures.failed);
}

static void add_partition(struct metric_table *table, const struct compute_partition *partition)
{
    double *row = metric_table_add(table, (const char *[]){partition->name});
    row[0] = metric_whole(partition->cpus);
    row[1] = metric_whole(partition->cpus_allocated);
    row[2] = metric_whole(partition->cpus_idle);
}

static enum outcome read_pool(struct backend *backend, const struct snapshot *running,
                              struct metric_table *table, struct error *err)
{
    struct compute *compute = backend->data;
    struct compute_view view;
    if (!leaf_value(compute_top(backend->schema, running), "cluster-name"))
        return DONE;
    atomic_store(&compute->wanted, true);
    compute_view_take(compute, &view);
    add_pool(table, &view);
    compute_view_end(&view);
    return DONE;
}

static enum outcome read_partitions(struct backend *backend, const struct snapshot *running,
                                    struct metric_table *table, struct error *err)
{
    struct compute_view view;
    compute_view_take(backend->data, &view);
    for (size_t i = 0; view.state && i < view.state->partition_count; i++)
        add_partition(table, &view.state->partitions[i]);
    compute_view_end(&view);
    return DONE;
}

static const struct metric pool_metrics[] = {
    {"known", NULL, METRIC_GAUGE, "1 while a controller answers, else 0.", false},
    {"nodes", NULL, METRIC_GAUGE, "Nodes of the pool.", false},
    {"nodes-serving", NULL, METRIC_GAUGE, "Nodes that take jobs.", false},
    {"nodes-drained", NULL, METRIC_GAUGE, "Nodes that are to take no jobs.", false},
    {"nodes-down", NULL, METRIC_GAUGE, "Nodes that are down.", false},
    {"jobs-pending", NULL, METRIC_GAUGE, "Jobs that wait.", false},
    {"jobs-running", NULL, METRIC_GAUGE, "Jobs that run.", false},
    {"cycle-seconds", "seconds", METRIC_GAUGE, "Length of the last cycle of the scheduler.", false},
    {"jobs-completed", NULL, METRIC_COUNTER, "Jobs that have ended well.", false},
    {"jobs-failed", NULL, METRIC_COUNTER, "Jobs that have failed.", false},
    {0},
};

static const struct metric partition_metrics[] = {
    {"cpus", NULL, METRIC_GAUGE, "CPUs of the partition.", false},
    {"cpus-allocated", NULL, METRIC_GAUGE, "CPUs that jobs have.", false},
    {"cpus-idle", NULL, METRIC_GAUGE, "CPUs that jobs can have at once.", false},
    {0},
};

static const struct metric_source pool = {
    .resource = "compute-pool",
    .labels = (const char *const[]){NULL},
    .metrics = pool_metrics,
    .read = read_pool,
};

static const struct metric_source partitions = {
    .resource = "compute-partition",
    .labels = (const char *const[]){"partition", NULL},
    .metrics = partition_metrics,
    .read = read_partitions,
};

const struct metric_source *const compute_metrics[] = {&pool, &partitions, NULL};
