/*
 * The part of the configuration that Heartbeat's files can express.
 */
#include "backends/cluster/heartbeat/settings.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "agent/datastore/lookup.h"
#include "backends/cluster/heartbeat/directives.h"
#include "backends/cluster/model/node_list.h"
#include "backends/cluster/model/paths.h"

#define PRIMITIVE " name class provider type parameter secret "

/* For each parent node, the names of the children that Heartbeat's files support. */
static const char *const carried[][2] = {
    {"cluster", " watch inactive-alarm-delay engine name adopt without-fencing totem quorum node "
                "option resource group location "},
    {"totem", " token cipher key "},
    {"node", " name id votes link "},
    {"link", " number address "},
    {"option", " name value "},
    {"resource", PRIMITIVE},
    {"member", PRIMITIVE},
    {"parameter", " name value "},
    {"secret", " name value "},
    {"group", " name member "},
    {"location", " name resource node score "},
};

/* Advice for the error message about some unsupported settings. */
static const char *const advice[][2] = {
    {"clone", "Heartbeat runs a resource on one node at a time: make it a resource."},
    {"order", "Heartbeat starts the members of a group one after the other: make a group."},
    {"colocation", "Heartbeat keeps the members of a group together: make a group."},
    {"template", "Heartbeat has no templates: write each resource out."},
    {"fencing-level", "Heartbeat has no fencing by resources."},
    {"capacity", "Heartbeat starts resources on the node that they prefer."},
    {"alert", "Heartbeat runs no programs for events."},
    {"option", "Heartbeat has no options for resources and groups."},
    {"operation", "Heartbeat starts and stops resources, and does not monitor them."},
};

/* A commit that is being checked. */
struct check {
    const struct schema *schema;
    const struct change_set *changes;
    bool all; /* Check unchanged configuration entries too. */
    struct error *err;
};

static bool is_named(const struct lyd_node *node, const char *name)
{
    return !strcmp(node->schema->name, name);
}

/* Set an error's path to that of a node, and return `outcome`. */
static enum outcome at(const struct lyd_node *node, struct error *err, enum outcome outcome)
{
    if (err) {
        free(err->path);
        err->path = lyd_path(node, LYD_PATH_STD, NULL, 0);
    }
    return outcome;
}

static bool is_carried(const struct lyd_node *node)
{
    const char *parent = lyd_parent(node)->schema->name;
    char word[96];
    if (!strcmp(parent, "quorum"))
        return node->schema->nodetype == LYS_LEAF && !strcmp(lyd_get_value(node), "false");
    snprintf(word, sizeof(word), " %s ", node->schema->name);
    for (size_t i = 0; i < COUNT(carried); i++)
        if (!strcmp(carried[i][0], parent))
            return strstr(carried[i][1], word);
    return false;
}

static enum outcome refuse_setting(const struct lyd_node *node, struct error *err)
{
    const char *name = node->schema->name;
    if (is_named(lyd_parent(node), "quorum"))
        return refuse(err, TAG_OPERATION_NOT_SUPPORTED, NULL,
                      "Heartbeat has no quorum: leave %s out.", name);
    for (size_t i = 0; i < COUNT(advice); i++)
        if (!strcmp(advice[i][0], name))
            return refuse(err, TAG_OPERATION_NOT_SUPPORTED, NULL, "%s", advice[i][1]);
    return refuse(err, TAG_OPERATION_NOT_SUPPORTED, NULL,
                  "Heartbeat's files cannot carry the setting %s: leave it out.", name);
}

static enum outcome check_option(const struct lyd_node *option, struct error *err)
{
    const char *name = leaf_value(option, "name");
    if (!heartbeat_is_option(name))
        return refuse(err, TAG_OPERATION_NOT_SUPPORTED, NULL,
                      "%s is no directive of ha.cf that can be set as an option.", name);
    const char *wants = heartbeat_option_wants(name, leaf_value(option, "value"));
    return wants ? refuse(err, TAG_INVALID_VALUE, NULL, "For %s, Heartbeat takes %s.", name, wants)
                 : DONE;
}

/*
 * Check a resource's name, provider and parameters. Parameters are passed in the resource agent's
 * environment, which a system service does not inherit.
 */
static enum outcome check_resource(const struct lyd_node *resource, struct error *err)
{
    const char *name = leaf_value(resource, "name");
    if (strpbrk(name, ":/") || strlen(name) > 200)
        return refuse(err, TAG_INVALID_VALUE, NULL,
                      "For Heartbeat, the name of a resource is that of a script: use at most 200 "
                      "characters, without \":\" and \"/\".");
    if (leaf_value(resource, "provider") && !leaf_is(resource, "class", "ocf"))
        return refuse(err, TAG_INVALID_VALUE, NULL,
                      "Only agents of the class ocf have a provider: leave it out.");
    if ((leaf_is(resource, "class", "systemd") || leaf_is(resource, "class", "service")) &&
        (child_node(resource, "parameter") || child_node(resource, "secret")))
        return refuse(err, TAG_OPERATION_NOT_SUPPORTED, NULL,
                      "Heartbeat gives no parameters to a service: set them in its unit.");
    return DONE;
}

static enum outcome check_node(const struct lyd_node *node, struct error *err)
{
    enum outcome outcome = DONE;
    if (node->flags & LYD_DEFAULT)
        return DONE;
    if (lyd_parent(node) && !is_carried(node))
        outcome = refuse_setting(node, err);
    else if (is_named(node, "option"))
        outcome = check_option(node, err);
    else if (node->schema->nodetype == LYS_LIST &&
             (is_named(node, "resource") || is_named(node, "member")))
        outcome = check_resource(node, err);
    if (outcome != DONE)
        return at(node, err, outcome);
    for (node = lyd_child(node); node && outcome == DONE; node = node->next)
        outcome = check_node(node, err);
    return outcome;
}

static bool is_checked(const struct check *check, const struct entry *entry)
{
    return check->all || snapshot_find(check->changes->before, entry->unit, entry->key) != entry;
}

/* Check the entries of a list, or the settings outside any list if the path is CLUSTER_TOP. */
static enum outcome check_list(const struct check *check, const char *path)
{
    EACH_ENTRY(check->schema, check->changes->after, path, entry)
        if (is_checked(check, entry) && check_node(entry->node, check->err) != DONE)
            return REFUSED;
    return DONE;
}

/*
 * Check keepalive and initdead against the deadtime. Heartbeat does not start if they contradict
 * each other.
 */
static enum outcome check_times(const struct check *check, const struct entry *top)
{
    long dead = strtol(leaf_value(top->node, "totem/token"), NULL, 10);
    EACH_ENTRY(check->schema, check->changes->after, CLUSTER_TOP "/option", entry) {
        const struct lyd_node *option = entry->node;
        long time = heartbeat_milliseconds(leaf_value(option, "value"));
        const char *rule = NULL;
        if (leaf_is(option, "name", "keepalive") && 2 * time >= dead)
            rule = "keepalive to be less than half of";
        else if (leaf_is(option, "name", "initdead") && time < dead)
            rule = "initdead to be at least";
        if (rule && (is_checked(check, top) || is_checked(check, entry)))
            return at(option, check->err,
                      refuse(check->err, TAG_INVALID_VALUE, NULL,
                             "Heartbeat wants %s totem token, which is %ld ms.", rule, dead));
    }
    return DONE;
}

/*
 * Check one node's name and links against the other node's. The check does not depend on which node
 * runs it, so both accept or refuse the same configuration.
 */
static enum outcome check_pair(const struct lyd_node *one, const struct lyd_node *other,
                               struct error *err)
{
    if (!strcasecmp(leaf_value(one, "name"), leaf_value(other, "name")))
        return at(one, err,
                  refuse(err, TAG_INVALID_VALUE, NULL,
                         "Heartbeat ignores capitals, so both nodes have the same name."));
    CHILDREN(one, "link", link) {
        const char *address = cluster_link_address(other, leaf_value(link, "number"));
        if (!address || !strchr(address, ':') != !strchr(leaf_value(link, "address"), ':'))
            return at(link, err,
                      refuse(err, TAG_INVALID_VALUE, NULL,
                             "Both nodes need an address on link %s, of the same version of IP.",
                             leaf_value(link, "number")));
    }
    return DONE;
}

static enum outcome check_nodes(const struct check *check)
{
    const struct entry_list list =
        lookup_list(check->schema, check->changes->after, CLUSTER_TOP "/node");
    struct entry *const *nodes = list.entries;
    if (list.count == 2 && (is_checked(check, nodes[0]) || is_checked(check, nodes[1]))) {
        enum outcome outcome = check_pair(nodes[0]->node, nodes[1]->node, check->err);
        return outcome == DONE ? check_pair(nodes[1]->node, nodes[0]->node, check->err) : outcome;
    }
    EACH_ENTRY(check->schema, check->changes->after, CLUSTER_TOP "/location", entry)
        if (!list.count && is_checked(check, entry))
            return at(entry->node, check->err,
                      refuse(check->err, TAG_DATA_MISSING, NULL,
                             "Heartbeat has locations only with its two nodes: add them."));
    return DONE;
}

/*
 * Return whether a commit switches to Heartbeat, or makes the agent write Heartbeat's files for the
 * first time.
 */
static bool is_first(const struct check *check)
{
    const struct snapshot *before = check->changes->before, *after = check->changes->after;
    return !leaf_is(lookup_container(check->schema, before, CLUSTER_TOP), "engine", "heartbeat") ||
           (!lookup_list(check->schema, before, CLUSTER_TOP "/node").count &&
            lookup_list(check->schema, after, CLUSTER_TOP "/node").count);
}

enum outcome heartbeat_check_settings(const struct schema *schema, const struct change_set *changes,
                                      struct error *err)
{
    struct check check = {.schema = schema, .changes = changes, .err = err};
    const struct entry_list top = lookup_list(schema, changes->after, CLUSTER_TOP);
    if (!top.count)
        return DONE;
    check.all = is_first(&check);
    enum outcome outcome = check_list(&check, CLUSTER_TOP);
    const struct lysc_node *list = NULL;
    while (outcome == DONE && (list = lys_getnext(list, top.entries[0]->node->schema, NULL, 0))) {
        AUTO_FREE char *path = xformat(CLUSTER_TOP "/%s", list->name);
        if (list->nodetype == LYS_LIST)
            outcome = check_list(&check, path);
    }
    if (outcome == DONE)
        outcome = check_times(&check, top.entries[0]);
    return outcome == DONE ? check_nodes(&check) : outcome;
}
