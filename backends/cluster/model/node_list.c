#include "backends/cluster/model/node_list.h"

#include <string.h>
#include <sys/utsname.h>

#include "agent/datastore/lookup.h"
#include "agent/group/group.h"
#include "backends/cluster/model/paths.h"

#define NODES CLUSTER_TOP "/node"

const char *cluster_link_address(const struct lyd_node *node, const char *number)
{
    CHILDREN(node, "link", link)
        if (leaf_is(link, "number", number))
            return leaf_value(link, "address");
    return NULL;
}

static enum outcome check_pair(const struct lyd_node *one, const struct lyd_node *other,
                               struct error *err)
{
    const char *name = leaf_value(one, "name"), *second = leaf_value(other, "name");
    if (leaf_number(one, "id") == leaf_number(other, "id"))
        return refuse(err, TAG_INVALID_VALUE, NODES,
                      "The nodes %s and %s have the same id %s. Give each its own.", name, second,
                      leaf_value(one, "id"));
    CHILDREN(one, "link", link) {
        const char *number = leaf_value(link, "number"), *address = leaf_value(link, "address");
        const char *beside = cluster_link_address(other, number);
        if (!beside)
            return refuse(err, TAG_INVALID_VALUE, NODES,
                          "Node %s lacks link %s, which %s has. All nodes need the same links.",
                          second, number, name);
        if (!strcmp(address, beside))
            return refuse(err, TAG_INVALID_VALUE, NODES,
                          "The nodes %s and %s have the same address %s. Give each its own.", name,
                          second, address);
        if (!strchr(address, ':') != !strchr(beside, ':'))
            return refuse(err, TAG_INVALID_VALUE, NODES,
                          "Link %s has the address %s on %s, and %s on %s. Use either IPv4 or IPv6 "
                          "on one link.",
                          number, address, name, beside, second);
    }
    return DONE;
}

/*
 * Reject a new link address for this node if none of the node's interfaces has that address.
 * corosync would start despite the wrong address, and the other nodes would fence this node because
 * they never see it.
 */
static enum outcome check_own_addresses(const struct schema *schema,
                                        const struct change_set *changes, struct error *err)
{
    struct utsname own;
    if (uname(&own))
        return DONE;
    const struct lyd_node *former = lookup_node(schema, changes->before, NODES, own.nodename);
    CHILDREN(lookup_node(schema, changes->after, NODES, own.nodename), "link", link) {
        const char *address = leaf_value(link, "address");
        bool known = false;
        CHILDREN(former, "link", old)
            known = known || leaf_is(old, "address", address);
        if (!known && group_lacks_address(address))
            return refuse(err, TAG_INVALID_VALUE, NODES,
                          "No interface of %s has the address %s of its link %s. Correct the link, "
                          "or give the node that address first.",
                          own.nodename, address, leaf_value(link, "number"));
    }
    return DONE;
}

enum outcome cluster_node_list_check(const struct schema *schema, const struct change_set *changes,
                                     struct error *err)
{
    const struct entry_list nodes = lookup_list(schema, changes->after, NODES);
    for (size_t i = 0; i < nodes.count; i++) {
        const struct lyd_node *node = nodes.entries[i]->node;
        if (leaf_number(node, "id") > UINT16_MAX)
            return refuse(err, TAG_INVALID_VALUE, NODES,
                          "The id of node %s is too large: corosync takes 1 to %d.",
                          leaf_value(node, "name"), UINT16_MAX);
        for (size_t j = 0; j < nodes.count; j++)
            if (i != j && check_pair(node, nodes.entries[j]->node, err) != DONE)
                return REFUSED;
    }
    return check_own_addresses(schema, changes, err);
}
