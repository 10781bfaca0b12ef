/*
 * Read the nodes of a resource in drbd.conf(5), and each node's settings for the volumes.
 */
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>

#include "base/array.h"
#include "base/text.h"
#include "importer/drbd/drbd.h"
#include "importer/service.h"

bool drbd_is(const struct drbd_statement *statement, const char *keyword)
{
    return !strcmp(statement->words[0], keyword);
}

const struct drbd_statement *drbd_find(const struct drbd_statement *first, const char *keyword)
{
    while (first && !drbd_is(first, keyword))
        first = first->next;
    return first;
}

bool drbd_same_words(const struct drbd_statement *one, const struct drbd_statement *other)
{
    bool same = one->count == other->count;
    for (size_t i = 0; same && i < one->count; i++)
        same = !strcmp(one->words[i], other->words[i]);
    return same;
}

const char *drbd_value(struct import *import, const struct drbd_statement *statement)
{
    if (statement->count == 2 && !statement->block)
        return statement->words[1];
    import_left(import, statement->place, "%s: %s; drbdadm refuses the file", statement->words[0],
                statement->count < 2 ? "it lacks its value"
                                     : "it has one value; put what has other characters than "
                                       "letters, digits and /._- in quotes");
    return NULL;
}

void drbd_leave(struct drbd_resource *resource, struct place place, const char *format, ...)
{
    va_list args;
    if (resource->left)
        return;
    va_start(args, format);
    AUTO_FREE char *why = xvformat(format, args);
    va_end(args);
    import_left(resource->import, place, "resource %s is left out: %s",
                resource->statement->words[1], why);
    resource->left = true;
}

/*
 * Concatenate a statement's words, starting at the index `from`, without blanks. For example,
 * "10.0.0.1", ":" and "7788" become "10.0.0.1:7788".
 */
static char *join(const struct drbd_statement *statement, size_t from)
{
    struct text all = {0};
    for (size_t i = from; i < statement->count; i++)
        text_add_string(&all, statement->words[i]);
    return text_take(&all);
}

/* The accepted forms are "ipv4 10.0.0.1:7788", "ipv6 [fd00::1]:7788" and "10.0.0.1:7788". */
void drbd_take_address(struct drbd_resource *resource, struct drbd_endpoint *endpoint,
                       const struct drbd_statement *statement, size_t from)
{
    const char *family = from < statement->count ? statement->words[from] : "";
    from += !strcmp(family, "ipv4") || !strcmp(family, "ipv6");
    struct service address = {0};
    AUTO_FREE char *text = join(statement, from);
    if (!service_of_text(&address, "tcp", text) || !strcmp(address.port, "0"))
        drbd_leave(resource, statement->place,
                   "%s: it must be an IP address, a colon and a port, as 10.0.0.1:7788; Noria has "
                   "TCP alone",
                   statement->words[0]);
    snprintf(endpoint->address, sizeof(endpoint->address), "%s", address.address);
    snprintf(endpoint->port, sizeof(endpoint->port), "%s", address.port);
}

static bool read_volume_number(struct drbd_resource *resource,
                               const struct drbd_statement *statement, unsigned long *number)
{
    const char *text = statement->count == 2 && statement->block ? statement->words[1] : "";
    size_t digits = strspn(text, "0123456789");
    *number = digits && digits < 6 && !text[digits] ? strtoul(text, NULL, 10) : 65536;
    if (*number < 65536)
        return true;
    drbd_leave(resource, statement->place, "volume: a number up to 65535 and a block must follow");
    return false;
}

/*
 * Read a statement about volumes in a resource or in a node. It is either a numbered 'volume'
 * block, or a setting of the implicit volume 0.
 * @return False if the statement is not about volumes.
 */
static bool take_volume(struct drbd_resource *resource, struct drbd_volumes *volumes,
                        const struct drbd_statement *statement)
{
    unsigned long number = 0;
    struct drbd_volume only = {.place = statement->place};
    if (drbd_is(statement, "volume")) {
        if (!read_volume_number(resource, statement, &number))
            return true;
        struct drbd_volume *volume = drbd_volume(volumes, statement->place, number);
        for (const struct drbd_statement *one = statement->child; one; one = one->next)
            if (!drbd_take_volume(resource, volume, one))
                import_left(resource->import, one->place, "%s: it does not belong in a volume",
                            drbd_keyword(one));
        return true;
    }
    /*
     * A 'disk' section in a node belongs to the node's only volume. In the resource, it applies to
     * all volumes, and is not handled here.
     */
    if ((drbd_is(statement, "disk") && statement->block && volumes == &resource->volumes) ||
        !drbd_take_volume(resource, &only, statement))
        return false;
    struct drbd_volume *volume = drbd_volume(volumes, statement->place, 0);
    volume->minor = only.minor ? only.minor : volume->minor;
    volume->disk = only.disk ? only.disk : volume->disk;
    volume->meta_disk = only.meta_disk ? only.meta_disk : volume->meta_disk;
    volume->options = only.options ? only.options : volume->options;
    volume->index = only.meta_disk ? only.index : volume->index;
    return true;
}

static void take_node_statement(struct drbd_resource *resource, struct drbd_node *node,
                                const struct drbd_statement *statement)
{
    if (drbd_is(statement, "address"))
        drbd_take_address(resource, &node->endpoint, statement, 1);
    else if (drbd_is(statement, "node-id"))
        node->id = drbd_value(resource->import, statement);
    else if (drbd_is(statement, "proxy"))
        drbd_leave(resource, statement->place, "proxy: Noria does not manage DRBD Proxy");
    /* drbd_parts.c imports the section "options". */
    else if (!(drbd_is(statement, "options") && statement->block) &&
             !take_volume(resource, &node->volumes, statement))
        import_left(resource->import, statement->place, "%s: it does not belong in a node",
                    drbd_keyword(statement));
}

/* Read a node's statement: "on NAME { ... }" or "floating ADDRESS { ... }". */
static void take_node(struct drbd_resource *resource, const struct drbd_statement *statement)
{
    bool floating = drbd_is(statement, "floating");
    if (statement->count < 2 || (!floating && !statement->block)) {
        drbd_leave(resource, statement->place, "%s: %s", statement->words[0],
                   floating ? "its address is missing" : "its name and a block must follow");
        return;
    }
    array_grow(&resource->nodes, resource->node_count, &resource->node_room,
               sizeof(*resource->nodes));
    struct drbd_node *node = &resource->nodes[resource->node_count++];
    *node = (struct drbd_node){.statement = statement, .place = statement->place};
    if (floating)
        drbd_take_address(resource, &node->endpoint, statement, 1);
    node->name = xstrdup(floating ? node->endpoint.address : statement->words[1]);
    for (char *c = node->name; floating && *c; c++)
        *c = *c == ':' ? '-' : *c;
    if (floating && !resource->left)
        import_left(resource->import, statement->place,
                    "floating: Noria knows nodes by their names; put what 'uname -n' says on %s in "
                    "place of the name %s",
                    node->endpoint.address, node->name);
    else if (statement->count > 2 && !floating)
        import_left(resource->import, statement->place,
                    "on: Noria has one name for a node; %s is taken", node->name);
    for (const struct drbd_statement *one = statement->child; one; one = one->next)
        take_node_statement(resource, node, one);
}

/*
 * Compare two host names as drbdadm does: ignore case, and compare the domains only if both names
 * have one.
 */
static bool is_same_host(const char *one, const char *other)
{
    size_t length = strcspn(one, "."), other_length = strcspn(other, ".");
    if (one[length] && other[other_length])
        return !strcasecmp(one, other);
    return length == other_length && !strncasecmp(one, other, length);
}

const struct drbd_node *drbd_node_named(const struct drbd_resource *resource, const char *name)
{
    for (size_t i = 0; i < resource->node_count; i++) {
        const struct drbd_statement *statement = resource->nodes[i].statement;
        for (size_t k = 1; drbd_is(statement, "on") && k < statement->count; k++)
            if (is_same_host(statement->words[k], name))
                return &resource->nodes[i];
    }
    return NULL;
}

const struct drbd_node *drbd_node_at(const struct drbd_resource *resource,
                                     const struct drbd_endpoint *endpoint)
{
    for (size_t i = 0; i < resource->node_count; i++) {
        const struct drbd_endpoint *own = &resource->nodes[i].endpoint;
        if (!strcmp(own->address, endpoint->address) && !strcmp(own->port, endpoint->port))
            return &resource->nodes[i];
    }
    return NULL;
}

static void check_node(struct drbd_resource *resource, const struct drbd_node *node)
{
    const struct drbd_node *named = drbd_node_named(resource, node->name);
    const struct drbd_node *there = drbd_node_at(resource, &node->endpoint);
    if (!*node->endpoint.address || !*node->endpoint.port)
        drbd_leave(resource, node->place, "%s lacks its address", node->name);
    if (named && named != node)
        drbd_leave(resource, node->place, "%s and %s are the same host", named->name, node->name);
    if (there != node)
        drbd_leave(resource, node->place, "%s has the address and the port of %s", node->name,
                   there->name);
    for (const struct drbd_node *other = resource->nodes; other < node; other++)
        if (node->id && other->id && !strcmp(node->id, other->id))
            drbd_leave(resource, node->place, "%s has the node-id of %s", node->name, other->name);
    if (!node->id && resource->node_count > 2)
        drbd_leave(resource, node->place, "%s lacks its node-id", node->name);
}

/*
 * Warn if the file's name for this node differs from 'uname -n'. Unlike drbdadm, the agent finds
 * its own node only by the exact name.
 */
static void check_own_name(struct drbd_resource *resource)
{
    struct utsname own;
    const struct drbd_node *node = uname(&own) ? NULL : drbd_node_named(resource, own.nodename);
    if (node && strcmp(node->name, own.nodename) != 0)
        import_left(resource->import, node->place,
                    "on %s: Noria needs the name as 'uname -n' prints it; rename the node to %s",
                    node->name, own.nodename);
}

static void check_nodes(struct drbd_resource *resource)
{
    if (resource->node_count > DRBD_NODES_MAX)
        drbd_leave(resource, resource->statement->place, "it has more than %d nodes",
                   DRBD_NODES_MAX);
    if (resource->node_count < 2)
        drbd_leave(resource, resource->statement->place, "it has fewer than two nodes");
    if (!resource->left)
        drbd_read_connections(resource);
    for (size_t i = 0; i < resource->node_count && !resource->left; i++)
        check_node(resource, &resource->nodes[i]);
    if (!resource->left && !resource->import->alone)
        check_own_name(resource);
}

void drbd_resource_read(struct import *import, const struct drbd_statement *statement,
                        struct drbd_resource *resource)
{
    const struct drbd_statement *one;
    *resource = (struct drbd_resource){.import = import, .statement = statement};
    for (one = statement->child; one && !resource->left; one = one->next) {
        if (drbd_is(one, "on") || drbd_is(one, "floating"))
            take_node(resource, one);
        else if (drbd_is(one, "stacked-on-top-of"))
            drbd_leave(resource, one->place,
                       "stacked-on-top-of: Noria has no resources on resources; DRBD 9 replicates "
                       "one to more than two nodes");
        else if (drbd_is(one, "proxy"))
            drbd_leave(resource, one->place, "proxy: Noria does not manage DRBD Proxy");
        else
            take_volume(resource, &resource->volumes, one);
    }
    check_nodes(resource);
    if (!resource->left)
        drbd_check_volumes(resource);
}

void drbd_resource_clear(struct drbd_resource *resource)
{
    for (size_t i = 0; i < resource->node_count; i++) {
        free(resource->nodes[i].name);
        free(resource->nodes[i].volumes.list);
    }
    free(resource->nodes);
    free(resource->volumes.list);
    *resource = (struct drbd_resource){0};
}
