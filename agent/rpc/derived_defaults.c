/*
 * Derived defaults. The description of each leaf in its YANG module states the same rule.
 */
#include "agent/rpc/derived_defaults.h"

#include <string.h>

#include "agent/datastore/lookup.h"

/* Add a leaf to a node of the private copy, unless the leaf is set or the value is NULL. */
static bool add(const struct lyd_node *parent, const char *name, const char *value)
{
    struct lyd_node *leaf;
    /* A node without a parent is a shared default, which must never change. */
    if (!value || !lyd_parent(parent) || child_node(parent, name))
        return true;
    if (lyd_new_term((struct lyd_node *)parent, NULL, name, value, 0, &leaf))
        return false;
    leaf->flags |= LYD_DEFAULT;
    return true;
}

/* These are keepalived's defaults, as vrrp_min_garp and strict_mode change them. */
static bool add_gratuitous_arp(const struct lyd_node *instance, const struct entry *global)
{
    const struct lyd_node *arp = child_node(instance, "gratuitous-arp");
    const struct lyd_node *vrrp = global ? global->node : NULL;
    const bool minimal = leaf_is(vrrp, "announcements/minimal", "true");
    const bool strict = leaf_is(child_node(instance, "strict") ? instance : vrrp, "strict", "true");
    const char *delay = minimal ? "0" : "5", *repeat = minimal ? "1" : "5";
    return add(arp, "delay", delay) && add(arp, "repeat", repeat) &&
           add(arp, "refresh-repeat", minimal ? NULL : "1") &&
           add(arp, "lower-priority-delay", strict ? "0" : delay) &&
           add(arp, "lower-priority-repeat", strict ? "0" : repeat);
}

/* The copy of a narrow read may lack the virtual server's tunnel, so that comes from `stored`. */
static bool add_tunnels(const struct lyd_node *copy, const char *list,
                        const struct lyd_node *stored)
{
    CHILDREN(copy, list, server) {
        const struct lyd_node *tunnel = child_node(server, "tunnel");
        const bool inherits = !child_node(server, "forwarding-method") && !lyd_child(tunnel);
        const struct lyd_node *owner = inherits ? stored : server;
        if (!add(tunnel, "type", leaf_value_or(owner, "tunnel/type", "ipip")) ||
            !add(tunnel, "port", leaf_value(owner, "tunnel/port")) ||
            !add(tunnel, "checksum", leaf_value_or(owner, "tunnel/checksum", "none")))
            return false;
    }
    return true;
}

bool derived_defaults_add(const struct schema *schema, const struct snapshot *settings,
                          const struct entry *entry, struct lyd_node *node)
{
    const struct unit *unit = entry->unit;
    const struct entry *stored = snapshot_find(settings, unit, entry->key);
    if (!stored)
        return true;
    if (!strcmp(unit->path, "/noria-virtual-server:virtual-servers/virtual-server"))
        return add_tunnels(node, "real-server", stored->node) &&
               add_tunnels(node, "sorry-server", stored->node);
    if (!strcmp(unit->path, "/noria-vrrp:vrrp/instance"))
        return add_gratuitous_arp(
            node, snapshot_find(settings, schema_unit_of_top(schema, unit->top), ""));
    if (!strcmp(unit->path, "/noria-volume:volumes/resource"))
        return add(node, "when-busy", "refuse");
    return true;
}
