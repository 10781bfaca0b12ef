/*
 * The connections of a resource of drbd.conf(5).
 *
 * Noria connects each node to all others, at one address and port of each node. A resource whose
 * connections say anything else is listed, or left out if its nodes might not reach each other.
 */
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include "importer/drbd/drbd.h"

/* What the connections of a resource say. Nodes are known by their places in the resource. */
struct links {
    struct drbd_resource *resource;
    uint32_t peers[DRBD_NODES_MAX];            /* of each node, as bits */
    struct drbd_endpoint used[DRBD_NODES_MAX]; /* in the node's first connection, or empty */
};

/* The node with a name; NULL if there is none, and the resource is left out. */
static const struct drbd_node *find_host(struct drbd_resource *resource,
                                         const struct drbd_statement *statement, const char *name)
{
    const struct drbd_node *node = drbd_node_named(resource, name);
    if (!node)
        drbd_leave(resource, statement->place, "%s %s: there is no 'on %s'", statement->words[0],
                   name, name);
    return node;
}

/* A node takes part in a connection at an address and a port. @return The node's bit. */
static uint32_t use(struct links *links, const struct drbd_node *node,
                    const struct drbd_endpoint *endpoint, struct place place)
{
    size_t index = (size_t)(node - links->resource->nodes);
    struct drbd_endpoint *used = &links->used[index];
    if (!*endpoint->address || !*endpoint->port)
        drbd_leave(links->resource, place, "%s lacks its address", node->name);
    else if (!*used->address)
        *used = *endpoint;
    else if (strcmp(used->address, endpoint->address) != 0)
        drbd_leave(links->resource, place,
                   "%s has the addresses %s and %s; Noria has one address for a node", node->name,
                   used->address, endpoint->address);
    else if (strcmp(used->port, endpoint->port) != 0)
        import_left(links->resource->import, place,
                    "host %s: Noria has one port for a node, and %s is taken; convert all nodes at "
                    "the same time",
                    node->name, used->port);
    return UINT32_C(1) << index;
}

static bool has_proxy(const struct drbd_statement *statement)
{
    for (size_t i = 2; i + 1 < statement->count; i++)
        if (!strcmp(statement->words[i], "via") && !strcmp(statement->words[i + 1], "proxy"))
            return true;
    return false;
}

/* "host NAME;", "host NAME port 7788;", "host NAME address 10.0.0.1:7788;" @return Its bit, or 0.
 */
static uint32_t take_host(struct links *links, const struct drbd_statement *statement)
{
    const struct drbd_node *node =
        find_host(links->resource, statement, statement->count > 1 ? statement->words[1] : "");
    if (!node)
        return 0;
    struct drbd_endpoint endpoint = node->endpoint;
    if (statement->count > 3 && !strcmp(statement->words[2], "address"))
        drbd_take_address(links->resource, &endpoint, statement, 3);
    else if (statement->count == 4 && !strcmp(statement->words[2], "port"))
        snprintf(endpoint.port, sizeof(endpoint.port), "%s", statement->words[3]);
    else if (statement->count != 2)
        drbd_leave(links->resource, statement->place,
                   "host: only 'address' or 'port' and its value may follow the name");
    return use(links, node, &endpoint, statement->place);
}

/* "address 10.0.0.1:7788;" names the node that has this address. @return Its bit, or 0. */
static uint32_t take_address(struct links *links, const struct drbd_statement *statement)
{
    struct drbd_endpoint endpoint = {0};
    drbd_take_address(links->resource, &endpoint, statement, 1);
    const struct drbd_node *node = drbd_node_at(links->resource, &endpoint);
    if (!node)
        drbd_leave(links->resource, statement->place, "address: no node has %s and port %s",
                   endpoint.address, endpoint.port);
    return node ? use(links, node, &endpoint, statement->place) : 0;
}

/* Connect each of some nodes to all others of them. */
static void link_all(struct links *links, uint32_t nodes)
{
    for (size_t i = 0; i < links->resource->node_count; i++)
        if (nodes >> i & 1)
            links->peers[i] |= nodes;
}

static void report_stray(const struct links *links, const struct drbd_statement *statement,
                         const char *section)
{
    import_left(links->resource->import, statement->place, "%s: it is not of a %s",
                drbd_keyword(statement), section);
}

/* Whether a statement is a section of options of a connection; drbd_parts.c converts those. */
static bool is_options(const struct links *links, const struct drbd_statement *statement)
{
    if (!statement->block || !drbd_is(statement, "volume"))
        return statement->block && (drbd_is(statement, "net") || drbd_is(statement, "disk"));
    for (const struct drbd_statement *one = statement->child; one; one = one->next)
        if (!drbd_is(one, "disk") || !one->block)
            report_stray(links, one, "connection's volume");
    return true;
}

/* The statements of a connection, or of its first path. @return The bits of their nodes. */
static uint32_t take_ends(struct links *links, const struct drbd_statement *section)
{
    const bool is_path = drbd_is(section, "path");
    uint32_t nodes = 0;
    for (const struct drbd_statement *one = section->child; one; one = one->next) {
        if (has_proxy(one))
            drbd_leave(links->resource, one->place, "proxy: Noria does not manage DRBD Proxy");
        else if (drbd_is(one, "host"))
            nodes |= take_host(links, one);
        else if (drbd_is(one, "address"))
            nodes |= take_address(links, one);
        else if (!is_path && drbd_is(one, "path") && nodes)
            import_left(links->resource->import, one->place,
                        "path: Noria has one path for a connection; the first is taken");
        else if (!is_path && drbd_is(one, "path"))
            nodes = take_ends(links, one);
        else if (is_path || !is_options(links, one))
            report_stray(links, one, section->words[0]);
    }
    return nodes;
}

static void take_connection(struct links *links, const struct drbd_statement *statement)
{
    uint32_t nodes = take_ends(links, statement);
    if (__builtin_popcount(nodes) != 2)
        drbd_leave(links->resource, statement->place, "connection: it must name two nodes");
    link_all(links, nodes);
}

static void take_mesh(struct links *links, const struct drbd_statement *statement)
{
    uint32_t nodes = 0;
    for (const struct drbd_statement *one = statement->child; one; one = one->next) {
        if (!drbd_is(one, "hosts") && !is_options(links, one))
            report_stray(links, one, "connection-mesh");
        for (size_t i = 1; drbd_is(one, "hosts") && i < one->count; i++) {
            const struct drbd_node *node = find_host(links->resource, one, one->words[i]);
            nodes |= node ? use(links, node, &node->endpoint, one->place) : 0;
        }
    }
    link_all(links, nodes);
}

static void check_mesh(const struct links *links, struct place place)
{
    struct drbd_resource *resource = links->resource;
    for (size_t i = 0; i < resource->node_count; i++)
        for (size_t k = i + 1; k < resource->node_count; k++)
            if (!(links->peers[i] >> k & 1))
                drbd_leave(resource, place,
                           "%s and %s have no connection; Noria connects each node to all others",
                           resource->nodes[i].name, resource->nodes[k].name);
}

void drbd_read_connections(struct drbd_resource *resource)
{
    struct links links = {.resource = resource};
    const struct drbd_statement *first = NULL;
    for (const struct drbd_statement *one = resource->statement->child; one && !resource->left;
         one = one->next) {
        if (drbd_is(one, "connection"))
            take_connection(&links, one);
        else if (drbd_is(one, "connection-mesh"))
            take_mesh(&links, one);
        else
            continue;
        first = first ? first : one;
    }
    if (!first && resource->node_count == 2) /* two nodes need no section */
        return;
    check_mesh(&links, (first ? first : resource->statement)->place);
    for (size_t i = 0; i < resource->node_count && !resource->left; i++)
        resource->nodes[i].endpoint = links.used[i];
}
