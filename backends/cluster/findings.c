#include "backends/cluster/findings.h"

#include "agent/event/findings.h"
#include "backends/cluster/model/paths.h"

static void judge_node(struct findings *findings, const struct lyd_node *node)
{
    const char *state = leaf_value(node, "state");
    if (!leaf_is(node, "state", "online") && !leaf_is(node, "state", "standby") &&
        !leaf_is(node, "state", "maintenance"))
        findings_add(findings, NODE_WARNING, node, "cluster-node-offline", "The node is %s.",
                     state ? state : "in an unknown state");
}

static void judge_resource(struct findings *findings, const struct lyd_node *resource)
{
    if (leaf_is(resource, "blocked", "true"))
        findings_add(findings, NODE_WARNING, resource, "cluster-resource-blocked",
                     "The resource is blocked.");
    else if (leaf_is(resource, "failed", "true"))
        findings_add(findings, NODE_WARNING, resource, "cluster-resource-failed",
                     "The resource has failed.");
}

static void judge_cluster(struct findings *findings, const struct lyd_node *cluster)
{
    const struct lyd_node *status = child_node(cluster, "status");
    if (!status || leaf_is(status, "engine", "none"))
        return;
    const char *reason = leaf_value(status, "reason");
    if (leaf_is(status, "quorate", "false"))
        findings_add(findings, NODE_CRITICAL, cluster, "cluster-quorum-lost",
                     "This node's part of the cluster has no quorum.");
    else if (reason)
        findings_add(findings, NODE_WARNING, cluster, "cluster-unknown", "%s", reason);
    CHILDREN(status, "node", node)
        judge_node(findings, node);
    CHILDREN(status, "resource", resource)
        judge_resource(findings, resource);
}

void cluster_findings(struct backend *backend, const struct snapshot *running,
                      struct findings *findings)
{
    findings_judge(findings, CLUSTER_TOP, judge_cluster);
}
