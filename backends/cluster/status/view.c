/*
 * Defines how the command line and the status page show the cluster: its nodes, and where each
 * resource runs.
 */
#include "view/data.h"
#include "view/table.h"

/* Print where a resource runs, as in "node-1 (promoted), node-2 (unpromoted)". */
static void write_places(FILE *out, const struct view_row *row)
{
    const char *before = "";
    DATA_FOR(row->object, "on-node", place) {
        if (data_is(place, "state", "stopped"))
            continue;
        fprintf(out, "%s%s", before, data_text(place, "node"));
        if (!data_is(place, "state", "started"))
            fprintf(out, " (%s)", data_text(place, "state"));
        before = ", ";
    }
}

static const struct view_column node_columns[] = {
    {"NODE", "{name}[{local=true} (this one)]", .ink = INK_NAME, .shrinks = SHRINK_CUT},
    {"STATE", "{*}", .ink = INK_STATE},
    {"RESOURCES", "{resources}", .right = true},
    {"ORDER", "{order/reason}", .shrinks = SHRINK_CUT},
    {0},
};

static const struct view_column resource_columns[] = {
    {"RESOURCE", "{name}", .ink = INK_NAME, .shrinks = SHRINK_CUT},
    {"STATE", "{*}", .ink = INK_STATE},
    {"ON", .cell = write_places, .shrinks = SHRINK_WRAP},
    {"AGENT", "{agent}", .shrinks = SHRINK_CUT},
    {0},
};

static const struct view_table tables[] = {
    {.objects = "cluster/status",
     .when = "{engine?}{engine!=none}",
     .state = "[{quorate=true}quorate|{quorate=false}no quorum|{!}runs|unknown]"
              "[{maintenance=true}, in maintenance]",
     .wording = WORD_FOLLOWS,
     .line = "Cluster[ {name}] ({engine}): {*}[: {reason}]",
     .name = "{name}|cluster",
     .about = "{engine}",
     .why = "{reason}"},
    {.objects = "cluster/status/node[name]",
     .state = "{state}",
     .wording = WORD_FOLLOWS,
     .columns = node_columns,
     .name = "{name}",
     .about = "[{local=true}this node, ][{resources=1}1 resource|[{resources}|0] resources]",
     .why = "{order/reason}"},
    {.objects = "cluster/status/resource[name]",
     .state = "{state}[{failed=true}, failed|{blocked=true}, blocked]",
     .wording = WORD_FOLLOWS,
     .more = "",
     .detail = true,
     .columns = resource_columns,
     .name = "{name}",
     .about = "[{agent}][, on {#ON}]",
     .why = "{order/reason}"},
    {0},
};

static const struct event_sentence sentences[] = {
    {"cluster-membership-change", "member", "true",
     "Node {node} has joined the cluster[ (quorum: {quorate})]"},
    {"cluster-membership-change", "member", "false",
     "Node {node} has left the cluster[ (quorum: {quorate})]"},
    {"cluster-membership-change", "quorate", "true", "The cluster has its quorum"},
    {"cluster-membership-change", NULL, NULL, "The cluster has lost its quorum"},
    {"cluster-link-change", "connected", "true", "Cluster link {link} to node {node} is up"},
    {"cluster-link-change", NULL, NULL, "Cluster link {link} to node {node} is down"},
    {"cluster-node-change", NULL, NULL, "Cluster node {node} is {state}[ (was {former-state})]"},
    {"cluster-resource-change", NULL, NULL,
     "Cluster resource {resource} is {state}[ on {node}][ (was {former-state})]"},
    {"cluster-resource-failure", NULL, NULL,
     "The operation {operation}[ of cluster resource {resource}] has failed[ on {node}][: "
     "{result}][ ({reason})]"},
    {"cluster-fencing", NULL, NULL,
     "The fencing[ ({action})] of node {target}[ by {delegate}] has ended[: {result}][ "
     "({reason})]"},
    {0},
};

const struct view_section cluster_view = {
    .container = "/noria-cluster:cluster",
    .areas = {"cluster"},
    .id = "cluster",
    .title = "Cluster",
    .command = "cluster",
    .summary = "Nodes and resources of the cluster",
    .nothing = "No cluster runs here.",
    .witness = "status/engine",
    .filter =
        "<cluster "
        "xmlns=\"urn:noria:yang:noria-cluster\"><status><engine/><name/><membership/><manager/>"
        "<reason/><quorate/><votes/><coordinator/><maintenance/><node/><resource/></status></"
        "cluster>",
    .tables = tables,
    .sentences = sentences,
};
