/*
 * Import the nodes of a cluster and their addresses.
 */
#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/ip_address.h"
#include "importer/cluster.h"
#include "importer/hosts.h"

struct lyd_node *cluster_top(struct import *import, struct place place)
{
    return import_container(import, place, NULL, "noria-cluster:cluster");
}

struct cluster_node *cluster_add_node(struct cluster_nodes *nodes, struct place place)
{
    array_grow(&nodes->list, nodes->count, &nodes->room, sizeof(*nodes->list));
    nodes->list[nodes->count] = (struct cluster_node){.place = place};
    return &nodes->list[nodes->count++];
}

void cluster_set(char **text, const char *value)
{
    free(*text);
    *text = xstrdup(value);
}

static char *look_up(const struct import *import, const struct cluster_nodes *nodes,
                     const char *host)
{
    char *found = hosts_find(import, host, nodes->family, false);
    return found || nodes->one_family ? found : hosts_find(import, host, AF_UNSPEC, false);
}

/*
 * Resolve a node's host names, and return whether the node has a name and an address. Anything
 * missing is reported.
 */
static bool complete(struct import *import, const struct cluster_nodes *nodes,
                     struct cluster_node *node)
{
    size_t links = 0;
    if (!node->name && node->addresses[0] && ip_family(node->addresses[0]) == AF_UNSPEC)
        /* Like pacemaker, use the host name of the first link as the node's name. */
        cluster_set(&node->name, node->addresses[0]);
    if (!node->name) {
        import_left(import, node->place,
                    "node: it has no name; add what 'uname -n' says there, and import again");
        return false;
    }
    for (size_t i = 0; i < CLUSTER_LINKS; i++) {
        char **address = &node->addresses[i];
        if (*address && ip_family(*address) == AF_UNSPEC) {
            char *found = look_up(import, nodes, *address);
            if (!found) {
                import_left(import, node->place,
                            "%s: /etc/hosts of this node has no address for it that other nodes "
                            "reach; add one there, and import again",
                            *address);
                return false;
            }
            free(*address);
            *address = found;
        }
        links += *address != NULL;
    }
    if (!links)
        import_left(import, node->place, "node %s: it has no address", node->name);
    return links;
}

static bool has_id(const struct cluster_nodes *nodes, size_t count, unsigned long id)
{
    for (size_t i = 0; i < count; i++)
        if (nodes->list[i].id && strtoul(nodes->list[i].id, NULL, 10) == id)
            return true;
    return false;
}

/* Give an ID to a node that has none, without changing the IDs of the other nodes. */
static void give_id(struct import *import, struct cluster_nodes *nodes, struct cluster_node *node)
{
    union socket_address address;
    unsigned long id = 1;
    if (nodes->id_mask && socket_address_parse(node->addresses[0], 0, &address) &&
        address.any.sa_family == AF_INET) {
        node->id =
            xformat("%lu", (unsigned long)(ntohl(address.v4.sin_addr.s_addr) & nodes->id_mask));
        return;
    }
    while (has_id(nodes, nodes->count, id))
        id++;
    node->id = xformat("%lu", id);
    if (!nodes->without_ids)
        import_left(import, node->place, "node %s: it has no nodeid, and gets %lu", node->name, id);
}

/*
 * Add the node with this index to the imported tree.
 * @return Whether the node was imported completely.
 */
static bool make_node(struct import *import, const struct cluster_nodes *nodes, size_t index)
{
    const struct cluster_node *node = &nodes->list[index];
    struct lyd_node *top = cluster_top(import, node->place);
    struct lyd_node *entry = import_entry(import, node->place, top, "node", node->name, NULL);
    bool whole = entry && import_leaf(import, node->place, entry, "id", node->id) &&
                 (!node->votes || import_leaf(import, node->place, entry, "votes", node->votes));
    if (whole && has_id(nodes, index, strtoul(node->id, NULL, 10))) {
        import_left(import, node->place, "node %s: another node has the same nodeid", node->name);
        return false;
    }
    for (size_t i = 0; i < CLUSTER_LINKS && whole; i++) {
        char number[8];
        if (!node->addresses[i])
            continue;
        snprintf(number, sizeof(number), "%zu", i);
        struct lyd_node *link = import_entry(import, node->place, entry, "link", number, NULL);
        whole = link && import_leaf(import, node->place, link, "address", node->addresses[i]);
    }
    return whole;
}

long cluster_count_votes(const struct cluster_nodes *nodes)
{
    long votes = 0;
    for (size_t i = 0; i < nodes->count; i++)
        votes += nodes->list[i].votes ? (uint16_t)strtoul(nodes->list[i].votes, NULL, 10) : 1;
    return votes;
}

static void leave_all(struct import *import, struct place place)
{
    struct lyd_node *top = cluster_top(import, place), *entry;
    while ((entry = import_find(top, "node")))
        lyd_free_tree(entry);
    import_left(import, place,
                "nodes: as one of them cannot be carried over, all are left out; Noria leaves the "
                "cluster's membership as it is");
}

void cluster_make_nodes(struct import *import, struct cluster_nodes *nodes)
{
    bool all = true;
    for (size_t i = 0; i < nodes->count; i++)
        all = complete(import, nodes, &nodes->list[i]) && all;
    for (size_t i = 0; i < nodes->count && all; i++) {
        if (!nodes->list[i].id)
            give_id(import, nodes, &nodes->list[i]);
        all = make_node(import, nodes, i);
    }
    if (!all)
        leave_all(import, nodes->list[0].place);
    for (size_t i = 0; i < nodes->count; i++) {
        struct cluster_node *node = &nodes->list[i];
        free(node->name);
        free(node->id);
        free(node->votes);
        for (size_t link = 0; link < CLUSTER_LINKS; link++)
            free(node->addresses[link]);
    }
    free(nodes->list);
    *nodes = (struct cluster_nodes){0};
}
