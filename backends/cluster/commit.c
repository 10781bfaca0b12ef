/*
 * Changes of configuration: what the cluster is to hold.
 *
 * Only what a commit changes is changed in the cluster: all its nodes share one configuration, and
 * what is stored on this node may be older than what another one's agent was told since.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "backends/cluster/cluster.h"
#include "backends/cluster/shared_storage.h"

/* Whether a change is for the resource manager, which has all lists but that of the nodes. */
static bool is_for_manager(const struct change_set *changes)
{
    for (size_t i = 0; i < changes->count; i++)
        if (changes->changes[i].unit->list &&
            strcmp(changes->changes[i].unit->path, CLUSTER_TOP "/node") != 0)
            return true;
    return false;
}

/* The entries of a list of the configuration. */
static size_t range(const struct cluster *cluster, const struct snapshot *snapshot,
                    const char *path, size_t *count)
{
    const struct unit *unit = schema_unit_find(cluster->backend->schema, path);
    *count = 0;
    return unit ? snapshot_range(snapshot, unit, count) : 0;
}

/* Whether a resource is a device for fencing, by itself or by its template. */
static bool is_device(const struct cluster *cluster, const struct snapshot *snapshot,
                      const struct lyd_node *resource)
{
    const char *class = leaf_value(resource, "class"), *template = leaf_value(resource, "template");
    size_t count, first = range(cluster, snapshot, CLUSTER_TOP "/template", &count);
    for (size_t i = first; template && i < first + count; i++)
        if (!strcmp(leaf_value(snapshot->entries[i]->node, "name"), template))
            class = leaf_value(snapshot->entries[i]->node, "class");
    return class && !strcmp(class, "stonith");
}

/* Whether an entry turns fencing off. */
static bool turns_off(const struct change *change)
{
    const struct lyd_node *node = change->after ? change->after->node : NULL;
    const char *name = node ? leaf_value(node, "name") : NULL;
    const char *value = node ? leaf_value(node, "value") : NULL;
    return name && value && !strcmp(name, "stonith-enabled") && strcmp(value, "true") != 0;
}

/* Devices that the configuration does not have, as somebody else has made them. */
static bool has_other_devices(const struct cluster *cluster, const struct change_set *changes)
{
    size_t count, first = range(cluster, changes->before, CLUSTER_TOP "/resource", &count);
    for (size_t i = 0; cluster->state && i < cluster->state->resource_count; i++) {
        const struct cluster_resource *resource = &cluster->state->resources[i];
        bool ours = !resource->agent || strncmp(resource->agent, "stonith:", 8) != 0;
        for (size_t j = first; j < first + count && !ours; j++)
            ours = !strcmp(leaf_value(changes->before->entries[j]->node, "name"), resource->name);
        if (!ours)
            return true;
    }
    return false;
}

static size_t count_devices(const struct cluster *cluster, const struct snapshot *snapshot)
{
    size_t devices = 0, count, first = range(cluster, snapshot, CLUSTER_TOP "/resource", &count);
    for (size_t i = first; i < first + count; i++)
        devices += is_device(cluster, snapshot, snapshot->entries[i]->node);
    return devices;
}

/* Without fencing, a node that fails can take the data with it: that takes an explicit word. */
static enum outcome check_fencing(const struct cluster *cluster, const struct change_set *changes,
                                  struct error *err)
{
    const struct unit *top = schema_unit_find(cluster->backend->schema, CLUSTER_TOP);
    const struct entry *entry = snapshot_find(changes->after, top, "");
    bool lost = false;
    if (entry && !strcmp(leaf_value(entry->node, "without-fencing"), "true"))
        return DONE;
    for (size_t i = 0; i < changes->count; i++) {
        const struct change *change = &changes->changes[i];
        if (turns_off(change))
            return refuse(err, TAG_INVALID_VALUE, CLUSTER_TOP "/option[name='stonith-enabled']",
                          "This turns fencing off: set without-fencing to true if that is meant.");
        lost =
            lost || (change->before && is_device(cluster, changes->before, change->before->node));
    }
    if (!lost || count_devices(cluster, changes->after) || has_other_devices(cluster, changes))
        return DONE;
    return refuse(err, TAG_INVALID_VALUE, CLUSTER_TOP "/resource",
                  "This removes the last device for fencing: set without-fencing to true if that "
                  "is meant.");
}

/* The change of the entry with a name, or NULL. */
static const struct change *find_change(const struct change_set *changes, const struct unit *unit,
                                        const char *name)
{
    for (size_t i = 0; i < changes->count; i++) {
        const struct change *change = &changes->changes[i];
        const struct entry *entry = change->after ? change->after : change->before;
        if (change->unit == unit && !strcmp(leaf_value(entry->node, "name"), name))
            return change;
    }
    return NULL;
}

/*
 * Whether a device for fencing is missing: in the configuration and, as others may have made it, in
 * the cluster. Of a level that stays as it is, only what this change removes is missing.
 */
static bool lacks_device(const struct cluster *cluster, const struct change_set *changes,
                         const char *name, bool level_changes)
{
    const struct unit *unit = schema_unit_find(cluster->backend->schema, CLUSTER_TOP "/resource");
    const struct change *change = find_change(changes, unit, name);
    size_t count, first = snapshot_range(changes->after, unit, &count);
    if (!change && !level_changes)
        return false;
    for (size_t i = first; i < first + count; i++) {
        const struct lyd_node *resource = changes->after->entries[i]->node;
        if (!strcmp(leaf_value(resource, "name"), name))
            return !is_device(cluster, changes->after, resource);
    }
    const struct cluster_resource *running =
        change ? NULL : cluster_resource_find(cluster->state, name);
    return !running || !running->agent || strncmp(running->agent, "stonith:", 8) != 0;
}

/* A level always fails without one of its devices. */
static enum outcome check_levels(const struct cluster *cluster, const struct change_set *changes,
                                 struct error *err)
{
    const struct unit *unit =
        schema_unit_find(cluster->backend->schema, CLUSTER_TOP "/fencing-level");
    size_t count, first = snapshot_range(changes->after, unit, &count);
    for (size_t i = first; i < first + count; i++) {
        const struct lyd_node *level = changes->after->entries[i]->node, *child;
        bool changed = find_change(changes, unit, leaf_value(level, "name"));
        LY_LIST_FOR(lyd_child(level), child)
        {
            if (strcmp(child->schema->name, "device") != 0 ||
                !lacks_device(cluster, changes, lyd_get_value(child), changed))
                continue;
            char *path = lyd_path(level, LYD_PATH_STD, NULL, 0);
            enum outcome outcome =
                refuse(err, TAG_INVALID_VALUE, path,
                       "There is no device %s for fencing, a resource of the class stonith.",
                       lyd_get_value(child));
            free(path);
            return outcome;
        }
    }
    return DONE;
}

/* What a node has is kept at the node: it has to be known. */
static enum outcome check_capacities(const struct cluster *cluster,
                                     const struct change_set *changes, struct error *err)
{
    const struct unit *unit = schema_unit_find(cluster->backend->schema, CLUSTER_TOP "/capacity");
    const struct cluster_state *state = cluster->state;
    for (size_t i = 0; i < changes->count; i++) {
        const struct entry *after = changes->changes[i].after;
        const char *id = after && after->unit == unit ? leaf_value(after->node, "node") : NULL;
        bool known = !id;
        for (size_t j = 0; j < state->node_count && !known; j++) {
            char number[16];
            snprintf(number, sizeof(number), "%u", state->nodes[j].id);
            known = !strcmp(state->nodes[j].remote ? state->nodes[j].name : number, id);
        }
        if (!known)
            return refuse(err, TAG_INVALID_VALUE, CLUSTER_TOP "/capacity",
                          "The cluster has no node whose id is %s.", id);
    }
    return DONE;
}

/* What is not watched is left alone. */
static enum outcome check_watched(const struct cluster *cluster, const struct change_set *changes,
                                  struct error *err)
{
    const struct unit *top = schema_unit_find(cluster->backend->schema, CLUSTER_TOP);
    const struct entry *entry = snapshot_find(changes->after, top, "");
    bool watched = !entry || !strcmp(leaf_value(entry->node, "watch"), "true");
    for (size_t i = 0; i < changes->count && !watched; i++)
        if (changes->changes[i].unit->list)
            return refuse(err, TAG_INVALID_VALUE, CLUSTER_TOP "/watch",
                          "A cluster that is not watched cannot be configured: set watch to true.");
    return DONE;
}

static enum outcome check_manager(const struct cluster *cluster, struct error *err)
{
    if (cluster->watcher && cluster->state && cluster->state->manager == CLUSTER_SERVICE_RUNNING)
        return DONE;
    return fail(err, TAG_OPERATION_FAILED, CLUSTER_TOP,
                "The resource manager of the cluster does not answer on this node, so that its "
                "configuration cannot be changed: start it first.");
}

/* What runs here stays: two cluster managers would start the same resources. */
static enum outcome check_engine(const struct cluster *cluster, const struct change_set *changes,
                                 const struct cluster_engine *engine, struct error *err)
{
    const char *running = cluster->state ? cluster->state->engine : NULL;
    for (size_t i = 0; running && strcmp(running, engine->name) != 0 && i < changes->count; i++)
        if (changes->changes[i].unit->list)
            return refuse(err, TAG_IN_USE, CLUSTER_TOP "/engine",
                          "This configuration is for %s, and %s runs here: set engine to %s, or "
                          "stop it first.",
                          engine->name, running, running);
    return DONE;
}

static bool is_member(const struct lyd_node *node)
{
    return !strcmp(node->schema->name, "member");
}

/* The member of a group or a clone that runs somewhere, or NULL. */
static const char *find_running(const struct cluster *cluster, const struct lyd_node *group)
{
    const struct lyd_node *child;
    LY_LIST_FOR(lyd_child(group), child)
    {
        const char *name = is_member(child) ? leaf_value(child, "name") : NULL;
        const struct cluster_resource *resource =
            name ? cluster_resource_find(cluster->state, name) : NULL;
        if (resource && resource->place_count)
            return name;
    }
    return NULL;
}

/* A running resource that follows from storage and that a change removes, or NULL. */
static const char *find_removed(const struct cluster *cluster, const struct change_set *changes,
                                const struct snapshot *configured)
{
    const char *running = NULL;
    for (size_t i = 0; i < changes->count && !running; i++) {
        const struct change *change = &changes->changes[i];
        if (!change->after && !snapshot_find(configured, change->unit, change->before->key))
            running = find_running(cluster, change->before->node);
    }
    return running;
}

/*
 * The manager stops what is removed in any order: the locks before what is mounted under them. So
 * the resources that follow from storage must have stopped before. A rollback leaves them in the
 * cluster: to stop them would end the processes that use their file systems.
 */
static enum outcome check_storage(struct backend_step *step, struct cluster_changes *changes)
{
    const char *running = find_removed(step->backend->data, &changes->set, step->changes->before);
    if (!running)
        return DONE;
    if (step->rollback)
        return cluster_changes_keep_storage(step->changes->before, running, changes, &step->error);
    return refuse(&step->error, TAG_IN_USE, CLUSTER_STORAGE "/cluster-resources",
                  "The cluster's resource %s runs, and this removes it. Stop it first: "
                  "'noria call cluster resource %s stop'. With storage-dlm, all "
                  "others of storage stop.",
                  running, running);
}

/* @param guarded What takes a person's explicit word is refused without it. */
static enum outcome check_change(const struct cluster *cluster, const struct change_set *changes,
                                 bool guarded, struct error *err)
{
    const struct cluster_engine *engine = cluster_engine_of(cluster, changes->after)->engine;
    enum outcome outcome = check_watched(cluster, changes, err);
    if (outcome == DONE)
        outcome = check_engine(cluster, changes, engine, err);
    if (outcome == DONE && is_for_manager(changes) && !engine->by_files) {
        outcome = check_manager(cluster, err);
        if (outcome == DONE && guarded)
            outcome = check_fencing(cluster, changes, err);
        if (outcome == DONE)
            outcome = check_levels(cluster, changes, err);
        if (outcome == DONE)
            outcome = check_capacities(cluster, changes, err);
    }
    return outcome == DONE ? engine->check(cluster->backend->schema, changes, err) : outcome;
}

enum outcome cluster_check_change(const struct cluster *cluster, const struct change_set *changes,
                                  struct error *err)
{
    return check_change(cluster, changes, true, err);
}

/* Whether a trial ends that has made the agent watch, and has changed the cluster. */
static bool ends_watching(const struct backend_step *step)
{
    const struct cluster_changes *changes = step->plan;
    return step->ends_trial && changes->set.count &&
           check_watched(step->backend->data, &changes->set, NULL) != DONE;
}

/* The plan is what differs in the cluster; nothing may, as a change of storage may not matter. */
void cluster_prepare(struct backend *backend, struct backend_step *step)
{
    struct cluster_changes *changes = calloc(1, sizeof(*changes));
    enum outcome outcome = changes
                               ? cluster_changes_begin(backend->schema, step->changes->before,
                                                       step->changes->after, changes, &step->error)
                               : fail_memory(&step->error);
    step->plan = changes;
    if (changes && outcome == DONE)
        outcome = check_storage(step, changes);
    if (changes && outcome == DONE && changes->set.count && !ends_watching(step))
        outcome = check_change(backend->data, &changes->set, !step->ends_trial, &step->error);
    step_done(step, outcome);
}

void cluster_release(struct backend *backend, void *plan)
{
    if (plan)
        cluster_changes_end(plan);
    free(plan);
}

/* What the cluster has not taken is not obeyed here, either. */
static void end_change(struct backend_step *step, enum outcome outcome, bool back)
{
    const struct change_set *changes = &((struct cluster_changes *)step->plan)->set;
    if (changes->count)
        cluster_obey(step->backend->data,
                     back == (outcome == DONE) ? changes->before : changes->after);
    step_done(step, outcome);
}

static void on_configured(struct backend_step *step, enum outcome outcome, struct error *err,
                          bool back)
{
    if (outcome != DONE)
        error_move(&step->error, err);
    cluster_drift_commit(step->backend->data);
    end_change(step, outcome, back);
}

static void on_applied(void *arg, enum outcome outcome, struct error *err)
{
    on_configured(arg, outcome, err, false);
}

static void on_reverted(void *arg, enum outcome outcome, struct error *err)
{
    on_configured(arg, outcome, err, true);
}

static void change(struct cluster *cluster, struct backend_step *step, bool back)
{
    const struct change_set *changes = &((struct cluster_changes *)step->plan)->set;
    const struct cluster_seat *seat = cluster_engine_of(cluster, changes->after);
    if (changes->count)
        cluster_watch(cluster, back ? changes->before : changes->after);
    if (changes->count && seat->watcher)
        seat->engine->configure(seat->watcher, changes, back, back ? on_reverted : on_applied,
                                step);
    else
        end_change(step, DONE, back);
}

void cluster_apply(struct backend *backend, struct backend_step *step)
{
    const struct cluster_changes *changes = step->plan;
    if (changes->kept)
        fail(&step->error, TAG_ROLLBACK_FAILED, CLUSTER_STORAGE "/cluster-resources",
             "The cluster keeps the resources of storage, as %s runs and may be in use. Make the "
             "commit again; to remove them, stop them before you take it back: 'noria call "
             "cluster resource %s stop'.",
             changes->kept, changes->kept);
    if (ends_watching(step))
        step->notes = strdup("The cluster is not watched any more, and keeps what the commit has "
                             "configured there.\n");
    change(backend->data, step, false);
}

void cluster_revert(struct backend *backend, struct backend_step *step)
{
    change(backend->data, step, true);
}
