/*
 * One clone is generated for the lock manager. Each logical volume gets another clone, which starts
 * after the lock manager, and activates and mounts the volume. A volume that only one node uses at
 * a time gets a resource group instead of a clone.
 */
#include "backends/cluster/shared_storage.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/cluster/model/paths.h"
#include "base/array.h"
#include "base/string_match.h"

#define LOCKS "storage-locks"

/* The buffer size for "storage-GROUP-VOLUME", with the hyphens in both names doubled. */
#define NAME_SIZE 420

#define TIMED(name, interval, more)                                                                \
    "<operation><name>" name "</name><interval>" interval "</interval><timeout>90</timeout>" more  \
    "</operation>"
#define OPERATIONS(more) TIMED("start", "0", "") TIMED("stop", "0", "") TIMED("monitor", "30", more)
#define OPTION(name, value) "<option><name>" name "</name><value>" value "</value></option>"
#define PARAMETER(name, value)                                                                     \
    "<parameter><name>" name "</name><value>" value "</value></parameter>"

/* Collects the generated configuration entries. */
struct making {
    const struct schema *schema;
    const struct snapshot *configuration;
    struct entry **entries;
    size_t count, room;
    enum outcome outcome; /* After the first error, nothing more is generated. */
    struct error *err;
};

static void take(struct making *making, struct entry *entry)
{
    if (snapshot_find(making->configuration, entry->unit, entry->key)) {
        making->outcome =
            refuse(making->err, TAG_DATA_EXISTS, CLUSTER_STORAGE "/cluster-resources",
                   "The cluster has a %s %s already, which is the name of one for storage. Give it "
                   "another name.",
                   entry->unit->list->name, leaf_value(entry->node, "name"));
        entry_unref(entry);
    } else {
        ARRAY_APPEND(making->entries, making->count, making->room, entry);
    }
}

/*
 * Generate an entry of the YANG list `list`, such as "clone", from its XML content. This function
 * frees `content`.
 */
static void make(struct making *making, const char *list, char *content)
{
    char path[64];
    struct lyd_node *tree = NULL;
    struct entry *entry = NULL;
    snprintf(path, sizeof(path), CLUSTER_TOP "/%s", list);
    AUTO_FREE char *text =
        xformat("<cluster xmlns=\"urn:noria:yang:noria-cluster\"><%s>%s</%s></cluster>", list,
                content, list);
    free(content);
    if (making->outcome == DONE && lyd_parse_data_mem(making->schema->ctx, text, LYD_XML,
                                                      LYD_PARSE_ONLY | LYD_PARSE_STRICT, 0, &tree))
        making->outcome =
            refuse(making->err, TAG_INVALID_VALUE, CLUSTER_STORAGE "/cluster-resources",
                   "A volume cannot have a resource of the cluster, as its name is too long for "
                   "one, or has a '+': %s",
                   ly_errmsg(making->schema->ctx));
    if (making->outcome == DONE)
        making->outcome =
            entry_new(schema_unit_find(making->schema, path), tree, NULL, &entry, making->err);
    if (making->outcome == DONE)
        making->outcome = entry_validate_taken(making->schema, entry, &entry, making->err);
    if (making->outcome == DONE)
        take(making, entry);
}

/*
 * Generate the clone for the lock manager. If the cluster manager does not fence, the resource
 * agent controld must be given allow_stonith_disabled=true to run without fencing.
 */
static void make_locks(struct making *making, bool fences)
{
    make(making, "clone",
         xformat("<name>" LOCKS "</name>" OPTION(
                     "interleave", "true") "<member><name>" CLUSTER_STORAGE_DLM
                                           "</name><provider>pacemaker</provider><type>controld</"
                                           "type>%s%s</member><member>"
                                           "<name>storage-lvmlockd</name><provider>heartbeat</"
                                           "provider><type>lvmlockd</type>"
                                           "%s</member>",
                 fences ? "" : PARAMETER("allow_stonith_disabled", "true"),
                 fences ? OPERATIONS("<on-fail>fence</on-fail>") : OPERATIONS(""),
                 fences ? OPERATIONS("<on-fail>fence</on-fail>") : OPERATIONS("")));
}

/*
 * Append a name with its hyphens doubled, as LVM does, so that no two volumes get the same resource
 * name.
 */
static void add_name(char name[NAME_SIZE], const char *more)
{
    size_t length = strlen(name);
    for (; *more && length + 3 < NAME_SIZE; more++) {
        name[length++] = *more;
        if (*more == '-')
            name[length++] = '-';
    }
    name[length] = 0;
}

static char *make_mount(const char *name, const char *group, const struct lyd_node *volume)
{
    const char *point = leaf_value(volume, "file-system/mount-point");
    const char *options = leaf_value(volume, "file-system/options");
    if (!point)
        return xstrdup("");
    AUTO_FREE char *with_locks =
        xformat("%s%s" CLUSTER_STORAGE_LOCKS, options ? options : "", options ? "," : "");
    if (leaf_is(volume, "activation", "shared") && leaf_is(volume, "file-system/type", "gfs2"))
        options = with_locks;
    return xformat("<member><name>%s-mounted</name><provider>heartbeat</provider><type>Filesystem"
                   "</type>" PARAMETER("device", "/dev/%s/%s") PARAMETER("directory", "%s")
                       PARAMETER("fstype", "%s") "%s%s%s" OPERATIONS("") "</member>",
                   name, group, leaf_value(volume, "name"), point,
                   leaf_value(volume, "file-system/type"),
                   options ? "<parameter><name>options</name><value>" : "", options ? options : "",
                   options ? "</value></parameter>" : "");
}

/* Generate location constraints that keep a volume off the nodes that do not use it. */
static void make_locations(struct making *making, const char *name, const struct lyd_node *volume)
{
    unsigned number = 0;
    CHILDREN(volume, "node", child)
        if (leaf_is(child, "activation", "none"))
            make(making, "location",
                 xformat("<name>%s-not-%u</name><resource>%s</resource><node>%s</node>"
                         "<score>-INFINITY</score>",
                         name, ++number, name, leaf_value(child, "name")));
}

static void make_volume(struct making *making, const char *group, const struct lyd_node *volume)
{
    const char *activation = leaf_value(volume, "activation");
    const bool shared = !strcmp(activation, "shared");
    char name[NAME_SIZE] = "storage-";
    if (!strcmp(activation, "none"))
        return;
    add_name(name, group);
    strcat(name, "-");
    add_name(name, leaf_value(volume, "name"));
    AUTO_FREE char *mount = make_mount(name, group, volume);
    make(making, shared ? "clone" : "group",
         xformat("<name>%s</name>%s" OPTION(
                     "failure-timeout",
                     "60") "<member><name>%s-active</name>"
                           "<provider>heartbeat</provider><type>LVM-activate</type>" PARAMETER(
                               "vgname", "%s") PARAMETER("lvname", "%s")
                               PARAMETER("vg_access_mode", "lvmlockd")
                                   PARAMETER("activation_mode", "%s") OPERATIONS("") "</member>%s",
                 name, shared ? OPTION("interleave", "true") : "", name, group,
                 leaf_value(volume, "name"), activation, mount));
    make(making, "order",
         xformat("<name>%s-order</name><first>" LOCKS "</first><then>%s</then>", name, name));
    make(making, "colocation",
         xformat("<name>%s-place</name><resource>%s</resource><with>" LOCKS "</with>", name, name));
    make_locations(making, name, volume);
}

/*
 * Return the YANG container 'storage' if it delegates shared volume groups to the cluster manager
 * ('cluster-resources'), and NULL otherwise.
 */
static const struct lyd_node *find_container(const struct schema *schema,
                                             const struct snapshot *configuration)
{
    const struct lyd_node *top = lookup_container(schema, configuration, CLUSTER_STORAGE);
    return top && child_node(top, "cluster-resources") ? top : NULL;
}

enum outcome cluster_wanted(const struct schema *schema, const struct snapshot *configuration,
                            struct snapshot **wanted, struct error *err)
{
    struct making making = {
        .schema = schema, .configuration = configuration, .outcome = DONE, .err = err};
    const struct lyd_node *storage = find_container(schema, configuration);
    EACH_ENTRY(schema, configuration, CLUSTER_STORAGE "/volume-group", group) {
        if (!storage || !leaf_is(group->node, "lock-type", "dlm"))
            continue;
        if (!making.count)
            make_locks(&making, leaf_is(storage, "lock-manager/fencing", "cluster-manager"));
        CHILDREN(group->node, "logical-volume", volume)
            make_volume(&making, leaf_value(group->node, "name"), volume);
    }
    *wanted = making.outcome != DONE ? NULL
              : making.count ? snapshot_with(configuration, making.entries, making.count, NULL, 0)
                             : snapshot_ref(configuration);
    for (size_t i = 0; i < making.count; i++)
        entry_unref(making.entries[i]);
    free(making.entries);
    return making.outcome;
}

/*
 * Return whether a change really alters the cluster's configuration. The entries are compared by
 * content, because those generated from the storage configuration are new objects each time.
 */
static bool is_change(const struct change *change)
{
    const char *rest = after_prefix(change->unit->path, CLUSTER_TOP);
    return rest && (!*rest || *rest == '/') &&
           !(change->before && change->after && entry_same(change->before, change->after));
}

enum outcome cluster_changes_begin(const struct schema *schema, const struct snapshot *before,
                                   const struct snapshot *after, struct cluster_changes *changes,
                                   struct error *err)
{
    struct change_set *set = &changes->set;
    size_t count = 0;
    enum outcome outcome = cluster_wanted(schema, before, &changes->before, err);
    if (outcome == DONE)
        outcome = cluster_wanted(schema, after, &changes->after, err);
    if (outcome == DONE)
        change_set_make(changes->before, changes->after, set);
    for (size_t i = 0; outcome == DONE && i < set->count; i++)
        if (is_change(&set->changes[i]))
            set->changes[count++] = set->changes[i];
    set->count = count;
    return outcome;
}

void cluster_changes_keep_storage(const struct snapshot *configured, const char *running,
                                  struct cluster_changes *changes)
{
    struct change_set *set = &changes->set;
    AUTO_FREE struct entry **entries = xcalloc(set->count, sizeof(struct entry *));
    size_t kept = 0, count = 0;
    for (size_t i = 0; i < set->count; i++) {
        const struct change *change = &set->changes[i];
        if (!change->after && !snapshot_find(configured, change->unit, change->before->key))
            entries[kept++] = (struct entry *)change->before;
        else
            set->changes[count++] = *change;
    }
    set->count = count;
    struct snapshot *after = snapshot_with(changes->after, entries, kept, NULL, 0);
    changes->kept = xstrdup(running);
    snapshot_unref(changes->after);
    set->after = changes->after = after;
}

void cluster_changes_end(struct cluster_changes *changes)
{
    free(changes->kept);
    change_set_free(&changes->set);
    snapshot_unref(changes->before);
    snapshot_unref(changes->after);
    *changes = (struct cluster_changes){0};
}
