#include "backends/vrrp/model/id_space.h"

#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/vrrp/model/generate.h"

static bool has_same(const struct lyd_node *one, const struct lyd_node *other, const char *leaf)
{
    return !strcmp(leaf_value_or(one, leaf, ""), leaf_value_or(other, leaf, ""));
}

static bool is_ipv6(const struct lyd_node *instance)
{
    return leaf_is(instance, "address-family", "ipv6");
}

bool vrrp_share_id(const struct lyd_node *one, const struct lyd_node *other)
{
    return has_same(one, other, "virtual-router-id") && has_same(one, other, "interface") &&
           is_ipv6(one) == is_ipv6(other);
}

static bool share_peer(const struct lyd_node *one, const struct lyd_node *other)
{
    CHILDREN(one, "unicast-peer", peer)
        CHILDREN(other, "unicast-peer", theirs)
            if (has_same(peer, theirs, "address"))
                return true;
    return false;
}

static const char *group_of(const struct lyd_node *top, const struct lyd_node *instance)
{
    return leaf_value_or(instance, "multicast-destination",
                         is_ipv6(instance) ? leaf_value_or(top, "multicast-group-ipv6", "ff02::12")
                                           : leaf_value_or(top, "multicast-group", "224.0.0.18"));
}

bool vrrp_hear_each_other(const struct lyd_node *top, const struct lyd_node *one,
                          const struct lyd_node *other)
{
    const bool unicast = child_node(one, "unicast-peer");
    if (unicast != (child_node(other, "unicast-peer") != NULL))
        return false;
    if (!unicast)
        return !strcmp(group_of(top, one), group_of(top, other));
    const bool sources = child_node(one, "source-address") && child_node(other, "source-address");
    return share_peer(one, other) && (!sources || has_same(one, other, "source-address"));
}

static enum outcome check_instance(const struct schema *schema, const struct snapshot *snapshot,
                                   const struct lyd_node *one, struct error *err)
{
    const struct lyd_node *top = lookup_container(schema, snapshot, VRRP_TOP);
    EACH_ENTRY(schema, snapshot, VRRP_INSTANCE, other) {
        if (other->node == one || !vrrp_share_id(one, other->node) ||
            !vrrp_hear_each_other(top, one, other->node))
            continue;
        AUTO_FREE char *path = lyd_path(one, LYD_PATH_STD, NULL, 0);
        return refuse(
            err, TAG_INVALID_VALUE, path,
            "The instance %s has this virtual-router-id, too, and gets the same advertisements: "
            "choose another ID, other unicast peers or another multicast-destination.",
            leaf_value(other->node, "name"));
    }
    return DONE;
}

enum outcome vrrp_id_spaces_check(const struct schema *schema, const struct snapshot *snapshot,
                                  struct error *err)
{
    EACH_ENTRY(schema, snapshot, VRRP_INSTANCE, entry)
        if (leaf_number(entry->node, "id-space") &&
            check_instance(schema, snapshot, entry->node, err) != DONE)
            return REFUSED;
    return DONE;
}
