/*
 * Import the options that drbd.conf(5) sets on the parts of a resource: on its nodes, volumes and
 * connections.
 *
 * Noria has options only for a resource as a whole. An option is therefore imported only if all
 * nodes, all volumes or all connections set it to the same value. Otherwise it is reported as left
 * out.
 */
#include <stdlib.h>

#include "base/array.h"
#include "importer/drbd/drbd.h"

/* The option sections that apply to one node, volume or connection. Either may be NULL. */
struct part {
    const struct drbd_statement *own, *inherited;
};

/* All nodes, all volumes or all connections of a resource. */
struct parts {
    const char *kind, *section; /* for example "volumes" and "disk" */
    struct part *list;
    size_t count, room;
};

static void add_part(void *arg, const struct drbd_statement *own,
                     const struct drbd_statement *inherited)
{
    struct parts *parts = arg;
    ARRAY_APPEND(parts->list, parts->count, parts->room, {own, inherited});
}

static const struct drbd_statement *find_in(const struct drbd_statement *section,
                                            const char *keyword)
{
    return section ? drbd_find(section->child, keyword) : NULL;
}

/*
 * Return the option with this name that applies to one node, volume or connection, or NULL. An
 * option that is set directly takes precedence over an inherited one.
 */
static const struct drbd_statement *option_of(const struct part *part, const char *name)
{
    const struct drbd_statement *own = find_in(part->own, name);
    return own ? own : find_in(part->inherited, name);
}

/*
 * Import an option if all nodes, volumes or connections in `parts` give it the same value.
 * Otherwise report it as left out. The function is called for every occurrence of the option, and
 * acts only on the first.
 */
static void take_option(struct import *import, const struct parts *parts,
                        const struct drbd_statement *section, const struct drbd_statement *option,
                        struct lyd_node *node)
{
    const struct drbd_statement *first = NULL;
    bool same = true;
    for (size_t i = 0; i < parts->count; i++) {
        const struct drbd_statement *other = option_of(&parts->list[i], option->words[0]);
        first = first ? first : other;
        if (first && first != option)
            return;
        same = same && other && drbd_same_words(option, other);
    }
    if (same)
        drbd_option(import, parts->section, option, node);
    else
        import_left(import, section->place,
                    "%s: not all %s have the same %s; Noria has options for the whole resource",
                    parts->section, parts->kind, drbd_keyword(option));
}

static void take_section(struct import *import, const struct parts *parts,
                         const struct drbd_statement *section, struct lyd_node *node)
{
    for (const struct drbd_statement *one = section ? section->child : NULL; one; one = one->next)
        take_option(import, parts, section, one, node);
}

static void take_and_free(struct import *import, struct parts *parts, struct lyd_node *node)
{
    for (size_t i = 0; i < parts->count; i++) {
        take_section(import, parts, parts->list[i].own, node);
        take_section(import, parts, parts->list[i].inherited, node);
    }
    free(parts->list);
}

/*
 * Add a connection's 'disk' sections to `parts`. A connection can have one 'disk' section for all
 * of its volumes, and one for each single volume.
 */
static void add_peer_disks(struct parts *parts, const struct drbd_statement *connection,
                           size_t volumes)
{
    const struct drbd_statement *all = find_in(connection, "disk");
    size_t named = 0;
    for (const struct drbd_statement *volume = find_in(connection, "volume"); volume;
         volume = drbd_find(volume->next, "volume"), named++)
        add_part(parts, find_in(volume, "disk"), all);
    if (named < volumes)
        add_part(parts, NULL, all);
}

void drbd_part_options(const struct drbd_resource *resource, struct lyd_node *node)
{
    struct parts nodes = {"nodes", "options"}, volumes = {"volumes", "disk"};
    struct parts net = {"connections", "net"}, disks = {"connections", "disk"};
    for (size_t i = 0; i < resource->node_count; i++)
        add_part(&nodes, find_in(resource->nodes[i].statement, "options"), NULL);
    size_t volume_count = drbd_each_disk(resource, add_part, &volumes);
    for (const struct drbd_statement *one = resource->statement->child; one; one = one->next) {
        if (!drbd_is(one, "connection") && !drbd_is(one, "connection-mesh"))
            continue;
        add_part(&net, find_in(one, "net"), NULL);
        add_peer_disks(&disks, one, volume_count);
    }
    take_and_free(resource->import, &nodes, node);
    take_and_free(resource->import, &volumes, node);
    take_and_free(resource->import, &net, node);
    take_and_free(resource->import, &disks, node);
}
