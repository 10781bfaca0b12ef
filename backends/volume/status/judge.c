#include "backends/volume/status/judge.h"

#include <string.h>

static const struct lyd_node *find_child(const struct lyd_node *node, const char *name)
{
    const struct lyd_node *child = lyd_child(node);
    while (child && strcmp(LYD_NAME(child), name) != 0)
        child = child->next;
    return child;
}

/* "" where the leaf is missing. */
static const char *value_of(const struct lyd_node *node, const char *leaf)
{
    const char *value = lyd_get_value(find_child(node, leaf));
    return value ? value : "";
}

static bool has(const struct lyd_node *node, const char *leaf, const char *value)
{
    return !strcmp(value_of(node, leaf), value);
}

bool judge_has_role(const struct lyd_node *node)
{
    return has(node, "role", "Primary") || has(node, "role", "Secondary");
}

bool judge_has_good_disk(const struct lyd_node *node)
{
    return has(node, "disk-state", "UpToDate") ||
           (has(node, "disk-state", "Diskless") && has(node, "client", "true"));
}

bool judge_is_disabled(const struct lyd_node *resource)
{
    return has(resource, "enabled", "false") && !find_child(resource, "role");
}

bool judge_lacks_mount(const struct lyd_node *resource, const struct lyd_node *volume)
{
    const struct lyd_node *files = find_child(volume, "file-system");
    return has(resource, "role", "Primary") && find_child(files, "mount-point") &&
           !has(files, "mounted", "true");
}

const char *judge_service_state(const struct lyd_node *resource)
{
    return has(resource, "role", "Primary") ? "running" : "stopped";
}

const struct lyd_node *judge_find_replica(const struct lyd_node *volume,
                                          const struct lyd_node *connection)
{
    const char *name = value_of(connection, "name");
    for (const struct lyd_node *child = lyd_child(volume); child; child = child->next)
        if (!strcmp(LYD_NAME(child), "peer") && has(child, "name", name))
            return child;
    return NULL;
}

enum replica_state judge_replica(const struct lyd_node *volume, const struct lyd_node *connection)
{
    const struct lyd_node *replica = judge_find_replica(volume, connection);
    if (!has(connection, "connection-state", "Connected"))
        return REPLICA_DISCONNECTED;
    if (!judge_has_good_disk(replica))
        return REPLICA_BEHIND;
    if (!judge_has_role(connection) || !find_child(replica, "replication-state") ||
        has(replica, "replication-state", "Off"))
        return REPLICA_UNKNOWN;
    return REPLICA_CURRENT;
}
