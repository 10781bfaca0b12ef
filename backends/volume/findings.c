#include "backends/volume/findings.h"

#include "agent/datastore/lookup.h"
#include "agent/event/findings.h"
#include "backends/volume/model/names.h"
#include "backends/volume/status/judge.h"

/* Each of the following tells the first fault that it finds. @return Whether there is one. */

static bool find_outage(struct findings *findings, const struct lyd_node *resource)
{
    const char *kind = NULL, *text = NULL;
    CHILDREN(resource, "service", service)
        if (leaf_is(service, "state", "failed"))
            kind = "volume-service-down", text = "A service of the volume has failed.";
    CHILDREN(resource, "volume", volume)
        if (leaf_is(volume, "quorum", "false"))
            kind = "volume-no-quorum", text = "The volume has no quorum.";
    if (child_node(resource, "suspended"))
        kind = "volume-io-frozen", text = "Reads and writes are suspended.";
    if (leaf_is(resource, "force-io-failures", "true"))
        kind = "volume-io-fails", text = "Reads and writes fail: the node was demoted by force.";
    if (leaf_is(resource, "split-brain", "true"))
        kind = "volume-split-brain", text = "The nodes have different data.";
    if (kind)
        findings_add(findings, NODE_CRITICAL, resource, kind, "%s", text);
    return kind;
}

static bool find_cause(struct findings *findings, const struct lyd_node *resource)
{
    const char *fault = leaf_value(resource, "fault"), *order = leaf_value(resource, "order/kind");
    if (fault)
        findings_add(findings, NODE_WARNING, resource, "volume-not-as-configured", "%s", fault);
    else if (order)
        findings_add(findings, NODE_WARNING, resource, "volume-order",
                     "The order '%s' is in force.", order);
    else if (!judge_has_role(resource))
        findings_add(findings, NODE_WARNING, resource, "volume-down",
                     "The resource is down, or its role is unknown.");
    return fault || order || !judge_has_role(resource);
}

static bool find_in_peer(struct findings *findings, const struct lyd_node *resource,
                         const struct lyd_node *volume, const struct lyd_node *connection)
{
    const char *name = leaf_value_or(connection, "name", "unknown");
    const struct lyd_node *copy = judge_find_replica(volume, connection);
    const enum replica_state state = judge_replica(volume, connection);
    if (state == REPLICA_DISCONNECTED)
        findings_add(findings, NODE_WARNING, resource, "volume-not-connected",
                     "The connection to %s is %s.", name,
                     leaf_value_or(connection, "connection-state", "unknown"));
    else if (state != REPLICA_CURRENT)
        findings_add(findings, NODE_WARNING, resource, "volume-not-redundant",
                     "The disk of %s is %s; replication is %s.", name,
                     leaf_value_or(copy, "disk-state", "unknown"),
                     leaf_value_or(copy, "replication-state", "unknown"));
    return state != REPLICA_CURRENT;
}

static bool find_in_volume(struct findings *findings, const struct lyd_node *resource,
                           const struct lyd_node *volume)
{
    if (!judge_has_good_disk(volume)) {
        findings_add(findings, NODE_WARNING, resource, "volume-not-current",
                     "The disk of volume %s is %s.", leaf_value_or(volume, "number", "unknown"),
                     leaf_value_or(volume, "disk-state", "unknown"));
        return true;
    }
    if (judge_lacks_mount(resource, volume)) {
        findings_add(findings, NODE_WARNING, resource, "volume-not-mounted",
                     "The file system is not mounted at %s.",
                     leaf_value_or(volume, "file-system/mount-point", "unknown"));
        return true;
    }
    CHILDREN(resource, "peer", connection)
        if (find_in_peer(findings, resource, volume, connection))
            return true;
    if (!child_node(resource, "peer"))
        findings_add(findings, NODE_WARNING, resource, "volume-not-redundant", "No peer is known.");
    return !child_node(resource, "peer");
}

static void judge_resource(struct findings *findings, const struct lyd_node *resource)
{
    if (judge_is_disabled(resource) && !child_node(resource, "fault"))
        return;
    if (find_outage(findings, resource) || find_cause(findings, resource))
        return;
    CHILDREN(resource, "volume", volume)
        if (find_in_volume(findings, resource, volume))
            return;
    const char *wanted = judge_service_state(resource);
    CHILDREN(resource, "service", service)
        if (!leaf_is(service, "state", wanted))
            findings_add(findings, NODE_WARNING, resource, "volume-service-down",
                         "The service %s is %s, and should be %s.",
                         leaf_value_or(service, "name", "unknown"),
                         leaf_value_or(service, "state", "unknown"), wanted);
}

void volume_findings(struct backend *backend, const struct snapshot *running,
                     struct findings *findings)
{
    findings_judge(findings, VOLUME_RESOURCE, judge_resource);
}
