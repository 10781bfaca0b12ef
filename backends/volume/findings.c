#include "backends/volume/findings.h"

#include "agent/event/findings.h"
#include "backends/volume/model/names.h"

/* Only a state that is reported as good is well: a missing leaf never is. */

static const char *text_of(const struct lyd_node *node, const char *leaf)
{
    const char *value = node ? leaf_value(node, leaf) : NULL;
    return value ? value : "unknown";
}

/* Whether a resource, or a peer, has a known role. */
static bool has_role(const struct lyd_node *node)
{
    return leaf_is(node, "role", "Primary") || leaf_is(node, "role", "Secondary");
}

/* Whether a volume, or a peer's copy, is current or has no disk on purpose. */
static bool has_good_disk(const struct lyd_node *node)
{
    return leaf_is(node, "disk-state", "UpToDate") ||
           (leaf_is(node, "disk-state", "Diskless") && leaf_is(node, "client", "true"));
}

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
    else if (!has_role(resource))
        findings_add(findings, NODE_WARNING, resource, "volume-down",
                     "The resource is down, or its role is unknown.");
    return fault || order || !has_role(resource);
}

static bool find_in_peer(struct findings *findings, const struct lyd_node *resource,
                         const struct lyd_node *volume, const struct lyd_node *connection)
{
    const char *name = text_of(connection, "name");
    const struct lyd_node *copy = NULL;
    CHILDREN(volume, "peer", peer)
        if (leaf_is(peer, "name", name))
            copy = peer;
    if (!leaf_is(connection, "connection-state", "Connected"))
        findings_add(findings, NODE_WARNING, resource, "volume-not-connected",
                     "The connection to %s is %s.", name, text_of(connection, "connection-state"));
    else if (!has_role(connection) || !has_good_disk(copy) ||
             !child_node(copy, "replication-state") || leaf_is(copy, "replication-state", "Off"))
        findings_add(findings, NODE_WARNING, resource, "volume-not-redundant",
                     "The disk of %s is %s; replication is %s.", name, text_of(copy, "disk-state"),
                     text_of(copy, "replication-state"));
    else
        return false;
    return true;
}

static bool find_in_volume(struct findings *findings, const struct lyd_node *resource,
                           const struct lyd_node *volume)
{
    const char *point = leaf_value(volume, "file-system/mount-point");
    if (!has_good_disk(volume)) {
        findings_add(findings, NODE_WARNING, resource, "volume-not-current",
                     "The disk of volume %s is %s.", text_of(volume, "number"),
                     text_of(volume, "disk-state"));
        return true;
    }
    if (point && leaf_is(resource, "role", "Primary") &&
        !leaf_is(volume, "file-system/mounted", "true")) {
        findings_add(findings, NODE_WARNING, resource, "volume-not-mounted",
                     "The file system is not mounted at %s.", point);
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
    if (leaf_is(resource, "enabled", "false") && !child_node(resource, "role") &&
        !child_node(resource, "fault"))
        return;
    if (find_outage(findings, resource) || find_cause(findings, resource))
        return;
    CHILDREN(resource, "volume", volume)
        if (find_in_volume(findings, resource, volume))
            return;
    const char *wanted = leaf_is(resource, "role", "Primary") ? "running" : "stopped";
    CHILDREN(resource, "service", service)
        if (!leaf_is(service, "state", wanted))
            findings_add(findings, NODE_WARNING, resource, "volume-service-down",
                         "The service %s is %s, and should be %s.", text_of(service, "name"),
                         text_of(service, "state"), wanted);
}

void volume_findings(struct backend *backend, const struct snapshot *running,
                     struct findings *findings)
{
    findings_judge(findings, VOLUME_RESOURCE, judge_resource);
}
