/*
 * The status tables of the compute pool: its partitions, and the nodes that take no jobs.
 */
#include "view/table.h"

static const struct view_column partition_columns[] = {
    {"PARTITION", "{name}", .ink = INK_NAME, .shrinks = SHRINK_CUT},
    {"STATE", "{*}", .ink = INK_STATE},
    {"NODES", "{total-nodes}", .right = true},
    {"CPUS", "{cpus}", .right = true},
    {"WITH JOBS", "{cpus-allocated}", .right = true},
    {"IDLE", "{cpus-idle}", .right = true},
    {"OTHER", "{cpus-other}", .right = true},
    {0},
};

/* The columns for nodes. States and flags have the same names as in sinfo. */
static const struct view_column node_columns[] = {
    {"NODE", "{name}", .ink = INK_NAME, .shrinks = SHRINK_CUT},
    {"STATE", "{state}", .ink = INK_STATE},
    {"FLAG", "{flag:all}", .ink = INK_STATE, .shrinks = SHRINK_CUT},
    {"REASON", "{reason}", .shrinks = SHRINK_CUT},
    {0},
};

static const struct view_table tables[] = {
    {.objects = "compute-pool",
     .when = "{cluster-name?}{status/known!=true}",
     .state = "unknown",
     .line = "The state of the pool {cluster-name} is unknown[: {status/reason}]",
     .name = "{cluster-name}",
     .why = "{status/reason}"},
    {.objects = "compute-pool/status/partition[name]",
     .state = "{state}",
     .wording = WORD_FOLLOWS,
     .columns = partition_columns,
     .name = "{name}",
     .about = "nodes: {total-nodes}; idle CPUs: {cpus-idle} of {cpus}"},
    {.objects = "compute-pool/status/node[name]",
     .when = "{serves=false}",
     .state = "takes no jobs",
     .wording = WORD_FOLLOWS,
     .more = " that take no jobs",
     .columns = node_columns,
     .name = "{name}",
     .about = "{state}",
     .why = "{reason}"},
    {0},
};

static const struct event_sentence sentences[] = {
    {"compute-node-change", NULL, NULL,
     "Compute node {node} is {state}[ (was {former-state})][: {reason}]"},
    {0},
};

const struct view_section compute_view = {
    .container = "/noria-compute:compute-pool",
    .areas = {"compute-pool"},
    .id = "pool",
    .title = "Compute pool",
    /* Fetch only the nodes that take no jobs, since there may be very many others. */
    .filter =
        "<compute-pool "
        "xmlns=\"urn:noria:yang:noria-compute\"><cluster-name/><status><known/><reason/>"
        "<partition/><node><serves>false</serves><name/><state/><flag/><reason/></node></status>"
        "</compute-pool>",
    .tables = tables,
    .sentences = sentences,
};
