/*
 * noria cluster: who belongs to it, and where what runs.
 */
#include <string.h>

#include "cli/look/look.h"
#include "view/data.h"

static const char filter_cluster[] =
    "<cluster "
    "xmlns=\"urn:noria:yang:noria-cluster\"><status><engine/><name/><membership/><manager/>"
    "<reason/><quorate/><votes/><coordinator/><maintenance/><node/><resource/></status></cluster>";

static enum status show_nodes(const struct lyd_node *cluster)
{
    static const struct column columns[] = {{"NODE", false, SHRINK_CUT},
                                            {"STATE", false, SHRINK_NOT},
                                            {"RESOURCES", true, SHRINK_NOT},
                                            {"ORDER", false, SHRINK_CUT},
                                            {NULL, false, SHRINK_NOT}};
    struct table *table = table_new(columns);
    enum status status = STATUS_WELL;
    DATA_FOR(cluster, "node", node) {
        bool online = data_is(node, "state", "online");
        bool ordered = data_is(node, "state", "standby") || data_is(node, "state", "maintenance");
        table_cell(table, STRONG, "%s%s", data_text(node, "name"),
                   data_is(node, "local", "true") ? " (this one)" : "");
        table_cell(table, online ? GOOD : ordered ? WARNING : BAD, "%s", data_text(node, "state"));
        table_cell(table, PLAIN, "%s", data_text(node, "resources"));
        table_cell(table, PLAIN, "%s", data_text(node, "order/reason"));
        status = look_worse(status, online || ordered ? STATUS_WELL : STATUS_WARNING);
    }
    table_show(table, 0);
    return status;
}

static enum status show_resources(const struct lyd_node *cluster)
{
    static const struct column columns[] = {{"RESOURCE", false, SHRINK_CUT},
                                            {"STATE", false, SHRINK_NOT},
                                            {"ON", false, SHRINK_CUT},
                                            {"AGENT", false, SHRINK_CUT},
                                            {NULL, false, SHRINK_NOT}};
    struct table *table = table_new(columns);
    enum status status = STATUS_WELL;
    DATA_FOR(cluster, "resource", resource) {
        bool faulty = data_is(resource, "failed", "true") || data_is(resource, "blocked", "true");
        const struct lyd_node *place = data_find(resource, "on-node");
        while (place && (data_is(place, "state", "stopped") || data_is(place, "state", "unknown")))
            place = data_next(place);
        table_cell(table, STRONG, "%s", data_text(resource, "name"));
        table_cell(table, faulty ? BAD : PLAIN, "%s%s", data_text(resource, "state"),
                   faulty ? ", failed" : "");
        table_cell(table, PLAIN, "%s", data_text(place, "node"));
        table_cell(table, PLAIN, "%s", data_text(resource, "agent"));
        status = look_worse(status, faulty ? STATUS_WARNING : STATUS_WELL);
    }
    table_show(table, 0);
    return status;
}

static enum status show_cluster(const struct lyd_node *container, bool whole)
{
    const struct lyd_node *cluster = data_find(container, "status");
    const char *name = data_text(cluster, "name"), *reason = data_text(cluster, "reason");
    if (!cluster || data_is(cluster, "engine", "none"))
        return STATUS_WELL;
    enum status status = data_is(cluster, "quorate", "false") ? STATUS_CRITICAL : STATUS_WELL;
    if (*reason)
        status = look_worse(status, STATUS_WARNING);
    terminal_print(STRONG, "Cluster%s%s", *name ? " " : "", name);
    terminal_print(PLAIN, " (%s)", data_text(cluster, "engine"));
    if (data_find(cluster, "quorate"))
        terminal_print(look_colour(status),
                       status == STATUS_CRITICAL ? ": no quorum" : ": quorate");
    if (data_is(cluster, "maintenance", "true"))
        terminal_print(WARNING, ", in maintenance");
    terminal_print(status ? BAD : PLAIN, "%s%s\n", *reason ? ": " : "", reason);
    status = look_worse(status, show_nodes(cluster));
    if (!whole)
        return status;
    terminal_print(PLAIN, "\n");
    return look_worse(status, show_resources(cluster));
}

static bool has_content(const struct lyd_node *container)
{
    const char *engine = data_text(container, "status/engine");
    return *engine && strcmp(engine, "none") != 0;
}

/* 'noria status' leaves the resources out. */
static enum status show_section(const struct lyd_node *container)
{
    return show_cluster(container, false);
}

static enum status show_all(const struct lyd_node *data, void *verdict)
{
    const struct lyd_node *cluster = data_sibling(data, "cluster");
    if (!has_content(cluster))
        terminal_print(PLAIN, "No cluster runs here.\n");
    return show_area(verdict, "cluster", show_cluster(cluster, true));
}

static enum status look_cluster(struct session *session, int argc, char **argv)
{
    return look_with_verdict(session, filter_cluster, show_all);
}

static const struct command command = {
    .name = "cluster",
    .usage = "",
    .summary = "Nodes and resources of the cluster",
    .run = look_cluster,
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

const struct look_section cluster_look_section = {
    .container = "cluster",
    .filter = filter_cluster,
    .has_content = has_content,
    .show = show_section,
    .command = &command,
    .sentences = sentences,
};
