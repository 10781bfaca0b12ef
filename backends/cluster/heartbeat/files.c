/*
 * Generates haresources, and assembles the set of all Heartbeat files.
 */
#include "backends/cluster/heartbeat/files.h"

#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/cluster/model/paths.h"
#include "base/text.h"

/*
 * Longer lines are continued with a backslash. Heartbeat reads lines in pieces of 5 kB, and treats
 * the first word of each piece as a node name.
 */
#define LINE_MOST 4000

/* The context of generating the files. */
struct making {
    const struct schema *schema;
    const struct snapshot *snapshot;
    struct heartbeat_files *files;
    struct text haresources;
    size_t lines;
    size_t line_start; /**< The offset in haresources at which the last line starts. */
    struct error *err;
};

static size_t count_of(const struct making *making, const char *list)
{
    return lookup_list(making->schema, making->snapshot, list).count;
}

/*
 * Start a group's line in haresources with its preferred node. Heartbeat allows only one preferred
 * node, so the group must have exactly one location constraint.
 */
static enum outcome put_location(struct making *making, const char *resource)
{
    const char *preferred = NULL;
    EACH_ENTRY(making->schema, making->snapshot, CLUSTER_TOP "/location", entry) {
        const struct lyd_node *location = entry->node;
        const char *score = leaf_value(location, "score"), *of = leaf_value(location, "resource");
        if (!of || !score || leaf_value(location, "role"))
            return refuse(
                making->err, TAG_OPERATION_NOT_SUPPORTED, CLUSTER_TOP "/location",
                "Heartbeat has no sets, patterns, rules and roles: give each location one "
                "resource and one node.");
        if (strcmp(of, resource) != 0)
            continue;
        if (preferred || *score == '-' || !strpbrk(score, "123456789I"))
            return refuse(making->err, TAG_OPERATION_NOT_SUPPORTED, CLUSTER_TOP "/location",
                          "Heartbeat wants one node that %s prefers: leave one location with a "
                          "score above 0.",
                          resource);
        if (lookup_entry(making->schema, making->snapshot, CLUSTER_TOP "/node",
                         leaf_value(location, "node")))
            preferred = leaf_value(location, "node");
    }
    if (!preferred)
        return refuse(making->err, TAG_DATA_MISSING, CLUSTER_TOP "/location",
                      "Heartbeat has to know which node %s prefers: add a location with one of the "
                      "nodes.",
                      resource);
    making->line_start = making->haresources.length;
    text_add_string(&making->haresources, preferred);
    making->lines++;
    return DONE;
}

static enum outcome put_resource(struct making *making, const struct lyd_node *resource)
{
    if (making->haresources.length - making->line_start > LINE_MOST) {
        text_add_string(&making->haresources, " \\\n");
        making->line_start = making->haresources.length;
    }
    text_printf(&making->haresources, " %s", leaf_value(resource, "name"));
    return heartbeat_add_script(resource, making->files, making->err);
}

static enum outcome put_group(struct making *making, const struct lyd_node *group)
{
    CHILDREN(group, "member", member)
        if (put_resource(making, member) != DONE)
            return REFUSED;
    return DONE;
}

static enum outcome put_lines(struct making *making, const char *list,
                              enum outcome (*put)(struct making *, const struct lyd_node *))
{
    EACH_ENTRY(making->schema, making->snapshot, list, entry) {
        const struct lyd_node *node = entry->node;
        if (put_location(making, leaf_value(node, "name")) != DONE || put(making, node) != DONE)
            return REFUSED;
        text_add_string(&making->haresources, "\n");
    }
    return DONE;
}

static enum outcome make_haresources(struct making *making)
{
    text_add_string(&making->haresources, HEARTBEAT_MARK);
    enum outcome outcome = put_lines(making, CLUSTER_TOP "/resource", put_resource);
    if (outcome == DONE)
        outcome = put_lines(making, CLUSTER_TOP "/group", put_group);
    if (outcome == DONE && count_of(making, CLUSTER_TOP "/location") != making->lines)
        outcome = refuse(making->err, TAG_INVALID_VALUE, CLUSTER_TOP "/location",
                         "A location is of no resource or group that is configured.");
    making->files->haresources = text_take(&making->haresources);
    return outcome;
}

enum outcome heartbeat_files_make(const struct schema *schema, const struct snapshot *snapshot,
                                  struct heartbeat_files *files, struct error *err)
{
    struct making making = {.schema = schema, .snapshot = snapshot, .files = files, .err = err};
    const struct lyd_node *top = lookup_container(schema, snapshot, CLUSTER_TOP);
    const size_t nodes = count_of(&making, CLUSTER_TOP "/node");
    const size_t resources = count_of(&making, CLUSTER_TOP "/resource");
    const size_t groups = count_of(&making, CLUSTER_TOP "/group");
    *files = (struct heartbeat_files){0};
    if (!top || (!nodes && !resources && !groups))
        return DONE;
    enum outcome outcome = heartbeat_make_ha_cf(schema, snapshot, &files->ha_cf, err);
    if (outcome == DONE)
        outcome = heartbeat_make_authkeys(top, &files->authkeys, err);
    return outcome == DONE ? make_haresources(&making) : outcome;
}

void heartbeat_files_free(struct heartbeat_files *files)
{
    for (size_t i = 0; i < files->script_count; i++) {
        free(files->scripts[i].name);
        free(files->scripts[i].text);
    }
    free(files->scripts);
    free(files->ha_cf);
    free(files->haresources);
    free(files->authkeys);
    *files = (struct heartbeat_files){0};
}
