#include "agent/watch/scope.h"

#include <string.h>
#include <sys/param.h>

#include "agent/datastore/lookup.h"
#include "base/cleanup_tree.h"
#include "base/path_name.h"
#include "base/string_match.h"
#include "base/text.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"
#define CLUSTER_NODES "/noria-cluster:cluster/node"

#define NAMED_MAX 3 /* settings in a message */

/* A little more than a VRRP election with the default interval. */
#define ELECTION_MS 5000

/* The time in which IPVS notices that new clients get no replies. */
#define TRAFFIC_MS 14000

/* The watched parts of the configuration. The first row whose path begins a unit's path counts. */
static const struct part {
    const char *path;
    bool is_service; /* A new entry harms no service that runs, and the end of one is meant. */
    int64_t least_ms;
} parts[] = {
    {SERVERS, true, 0},
    {"/noria-director:", false, 0},
    {"/noria-vrrp:vrrp/instance", true, ELECTION_MS},
    {"/noria-vrrp:vrrp/script", true, ELECTION_MS},
    {"/noria-vrrp:", false, ELECTION_MS},
    {"/noria-volume:volumes/resource", true, ELECTION_MS},
    {"/noria-volume:", false, ELECTION_MS},
    {"/noria-cluster:", false, ELECTION_MS},
    {"/noria-group-sync:", false, ELECTION_MS},
};

static const struct part *find_part(const struct unit *unit)
{
    for (size_t i = 0; i < COUNT(parts); i++)
        if (starts_with(unit->path, parts[i].path))
            return &parts[i];
    return NULL;
}

/* With the weight 0, the last real server may be gone. */
static bool is_harmless(const struct lyd_node *node)
{
    return !strcmp(LYD_NAME(node), "description") ||
           (!strcmp(LYD_NAME(node), "weight") &&
            !strcmp(LYD_NAME(lyd_parent(node)), "real-server") &&
            strcmp(lyd_get_value(node), "0") != 0);
}

static void add_setting(const struct lyd_node *node, json_t *settings)
{
    if (json_array_size(settings) > NAMED_MAX)
        return;
    AUTO_FREE char *path = allocated(lyd_path(node, LYD_PATH_STD, NULL, 0));
    json_array_append_new(settings, json_string(path));
}

/* Add the topmost changed nodes of a difference of libyang. */
static void add_differences(struct watch_scope *scope, const struct lyd_node *node,
                            json_t *settings)
{
    for (; node; node = node->next) {
        if (!strcmp(LYD_NAME(node), "forwarding-method") ||
            starts_with(LYD_NAME(node), "source-nat"))
            scope->least_ms = MAX(scope->least_ms, TRAFFIC_MS);
        const struct lyd_meta *operation = lyd_find_meta(node->meta, NULL, "yang:operation");
        if (!operation || !strcmp(lyd_get_meta_value(operation), "none"))
            add_differences(scope, lyd_child(node), settings);
        else if (!is_harmless(node))
            add_setting(node, settings);
    }
}

static void add_change(struct watch_scope *scope, const struct change *change,
                       const struct part *part)
{
    const struct lyd_node *before = change->before ? change->before->node : NULL;
    const struct lyd_node *after = change->after ? change->after->node : NULL;
    AUTO_FREE char *object = allocated(lyd_path(after ? after : before, LYD_PATH_STD, NULL, 0));
    AUTO_TREE struct lyd_node *difference = NULL;
    json_auto_t *settings = json_array();
    if (part->is_service && (!before || !after || leaf_is(before, "enabled", "false"))) {
        json_object_set_new(scope->fresh, object, json_true());
        return;
    }
    if (before && after && !lyd_diff_tree(before, after, 0, &difference))
        add_differences(scope, difference, settings);
    else
        add_setting(after ? after : before, settings);
    if (!json_array_size(settings))
        return;
    json_object_set(scope->changed, object, settings);
    scope->only_servers &= part == parts;
    scope->least_ms = MAX(scope->least_ms, part->least_ms);
}

bool watch_scope_find(const struct schema *schema, const struct snapshot *before,
                      const struct snapshot *after, struct watch_scope *scope)
{
    CLEANUP(change_set_free) struct change_set changes = {0};
    change_set_make(before, after, &changes);
    *scope = (struct watch_scope){json_object(), json_object(), .only_servers = true};
    /* A cluster cannot be founded on trial. */
    if (!lookup_list(schema, before, CLUSTER_NODES).count &&
        lookup_list(schema, after, CLUSTER_NODES).count)
        return false;
    for (size_t i = 0; i < changes.count; i++) {
        const struct part *part = find_part(changes.changes[i].unit);
        if (part)
            add_change(scope, &changes.changes[i], part);
    }
    return json_object_size(scope->changed);
}

bool watch_scope_covers(const struct watch_scope *scope, const char *object)
{
    if (json_object_get(scope->fresh, object))
        return false;
    return !scope->only_servers || !starts_with(object, SERVERS) ||
           json_object_get(scope->changed, object);
}

/* Return a setting's path in the words of the command, such as "instance web interface". */
static void add_words(struct text *text, const char *path)
{
    const char *last = strrchr(path, ']');
    AUTO_FREE char *object = last ? xstrndup(path, (size_t)(last + 1 - path)) : NULL;
    AUTO_FREE char *name = object ? path_name(object, true) : NULL;
    AUTO_FREE char *steps = xstrdup(last ? last + 1 : path);
    const char *separator = name ? " " : "";
    text_add_string(text, name ? name : "");
    for (char *rest, *step = strtok_r(steps, "/", &rest); step; step = strtok_r(NULL, "/", &rest)) {
        const char *colon = strchr(step, ':');
        text_printf(text, "%s%s", separator, colon ? colon + 1 : step);
        separator = " ";
    }
}

char *watch_scope_name_settings(const struct watch_scope *scope, const char *object,
                                const char **path)
{
    json_auto_t *all = json_array();
    json_t *settings, *own = json_object_get(scope->changed, object);
    struct text text = {0};
    const char *key;
    json_object_foreach(scope->changed, key, settings)
    {
        if (!own || settings == own)
            json_array_extend(all, settings);
    }
    *path = json_string_value(json_array_get(all, 0));
    for (size_t i = 0; i < MIN(json_array_size(all), NAMED_MAX); i++) {
        text_add_string(&text, i ? "; " : "");
        add_words(&text, json_string_value(json_array_get(all, i)));
    }
    text_add_string(&text, json_array_size(all) > NAMED_MAX ? "; and more" : "");
    return text_take(&text);
}

void watch_scope_clear(struct watch_scope *scope)
{
    json_decref(scope->changed);
    json_decref(scope->fresh);
}
