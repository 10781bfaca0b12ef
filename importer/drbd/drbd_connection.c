/*
 * Read the connections of a resource in drbd.conf(5).
 *
 * Noria connects each node to all others, and uses one address and one port for each node.
 * Connections that differ from this are reported. The resource is left out if its nodes might then
 * not reach each other.
 */
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include "importer/drbd/drbd.h"

/*
 * What has been collected from a resource's "connection" sections. Nodes are identified by their
 * index in resource->nodes.
 */
struct links {
    struct drbd_resource *resource;
    /* for each node, a bit mask of the nodes that it is connected to */
    uint32_t peers[DRBD_NODES_MAX];
    /*
     * For each node, the address and port that it uses in its first connection. Empty until a
     * connection names the node.
     */
    struct drbd_endpoint used[DRBD_NODES_MAX];
};

/* Return the node with this name. If there is none, leave the resource out and return NULL. */
static const struct drbd_node *find_host(struct drbd_resource *resource,
                                         const struct drbd_statement *statement, const char *name)
{
    const struct drbd_node *node = drbd_node_named(resource, name);
    if (!node)
        drbd_leave(resource, statement->place, "%s %s: there is no 'on %s'", statement->words[0],
                   name, name);
    return node;
}

/*
 * Record that a node uses this endpoint in a connection, and report a conflict with its earlier
 * connections.
 * @return The node's bit in a mask of nodes.
 */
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

/*
 * Read a statement of the form "host NAME;", "host NAME port 7788;" or "host NAME address
 * 10.0.0.1:7788;".
 * @return The node's bit in a mask of nodes, or 0 if there is no such node.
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

/*
 * Read a statement such as "address 10.0.0.1:7788;", which identifies a node by its address.
 * @return The node's bit in a mask of nodes, or 0 if there is no such node.
 */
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

/* Record that all nodes in the bit mask are connected to each other. */
static void link_all(struct links *links, uint32_t nodes)
{
    for (size_t i = 0; i < links->resource->node_count; i++)
        if (nodes >> i & 1)
            links->peers[i] |= nodes;
}

static void report_stray(const struct links *links, const struct drbd_statement *statement,
                         const char *section)
{
    import_left(links->resource->import, statement->place, "%s: it does not belong in a %s",
                drbd_keyword(statement), section);
}

/*
 * Return whether a statement in a connection is a section of options, such as "net" or "disk".
 * drbd_parts.c imports these sections.
 */
static bool is_options(const struct links *links, const struct drbd_statement *statement)
{
    if (!statement->block || !drbd_is(statement, "volume"))
        return statement->block && (drbd_is(statement, "net") || drbd_is(statement, "disk"));
    for (const struct drbd_statement *one = statement->child; one; one = one->next)
        if (!drbd_is(one, "disk") || !one->block)
            report_stray(links, one, "connection's volume");
    return true;
}

/*
 * Read the endpoints of a connection, or of its first path.
 * @return A bit mask of the nodes that they name.
 */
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
    /* Two nodes are connected even without a 'connection' section. */
    if (!first && resource->node_count == 2)
        return;
    check_mesh(&links, (first ? first : resource->statement)->place);
    for (size_t i = 0; i < resource->node_count && !resource->left; i++)
        resource->nodes[i].endpoint = links.used[i];
}
