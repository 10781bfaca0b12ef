#include "backends/cluster/interruptions.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/utsname.h>

#include "agent/datastore/lookup.h"
#include "agent/readiness/readiness.h"
#include "agent/replica/peers.h"
#include "agent/steering/standing.h"
#include "agent/transaction/effective.h"
#include "agent/transaction/gate.h"
#include "agent/transaction/renames.h"
#include "backends/cluster/cluster.h"
#include "backends/cluster/preview_reply.h"
#include "backends/cluster/volumes.h"
#include "base/array.h"
#include "base/file.h"
#include "base/mount_line.h"

#define MOUNTS_MAX ((size_t)16 << 20)

#define ADD(SURVEY, ...) cluster_reply_add((SURVEY)->call, CLUSTER_TAKEN_DOWN, __VA_ARGS__)

/*
 * The state for examining what a commit interrupts. The commit is examined once for each group
 * member, with that member's overrides applied.
 */
struct survey {
    struct backend_call *call;
    const struct change_set *changes;
    struct change_set joined; /* The same changes, with each rename as one change. */
    bool restores;
    struct cluster_restarts *restarts;
    struct group_member members[GROUP_MEMBERS_MAX]; /* Without a device group, only this node. */
    size_t member_count;
    const struct group_member *member;
    bool own; /* 'member' is this node. */
    struct error *err;
};

/* Replicated volumes. */

/*
 * Return whether a volume might have to move to another node. That is the case if the change makes
 * the volume follow another VRRP instance, and that instance's master might not be the volume's
 * primary. A renamed instance is still the same instance.
 */
static bool may_move(const struct survey *survey, const struct lyd_node *before,
                     const struct lyd_node *after)
{
    const struct agent *agent = survey->call->backend->agent;
    const char *former = leaf_value(before, "vrrp-instance");
    const char *instance = leaf_value(after, "vrrp-instance");
    if (former && leaf_is(after, "vrrp-instance", renames_instance_name(&survey->joined, former)))
        return false;
    return instance && !leaf_is(before, "vrrp-instance", instance) &&
           standing_get(agent, STANDING_INSTANCE, instance, STANDING_UNKNOWN) !=
               (survey->own ? STANDING_MASTER : STANDING_BACKUP);
}

/*
 * Return whether survey->member might be the volume's primary. If some other member is known to
 * serve the volume, but no member has reported the primary role yet, the result is true for every
 * member except this node.
 */
static bool may_be_primary(const struct survey *survey, const char *volume)
{
    struct agent *agent = survey->call->backend->agent;
    if (survey->own)
        return standing_get(agent, STANDING_VOLUME, volume, STANDING_UNKNOWN) == STANDING_MASTER;
    bool told = false;
    for (size_t i = 0; i < survey->member_count; i++)
        told =
            told || group_member_holds(agent->group, survey->members[i].id, GROUP_PRIMARY, volume);
    return readiness_peers(agent, SERVICE_VOLUME, volume).serving &&
           (!told || group_member_holds(agent->group, survey->member->id, GROUP_PRIMARY, volume));
}

static void add_restart(const struct survey *survey, const struct lyd_node *primitive)
{
    struct cluster_restarts *restarts = survey->restarts;
    struct cluster_restart restart = {.resource = leaf_value(primitive, "name")};
    if (replica_in_group(survey->call->backend->agent))
        snprintf(restart.node, sizeof(restart.node), "%s", survey->member->name);
    ARRAY_APPEND(restarts->list, restarts->count, restarts->room, restart);
}

static void add_volume(const struct survey *survey, const struct change *change)
{
    const struct backend *backend = survey->call->backend;
    const struct lyd_node *before = change->before->node,
                          *after = change->after ? change->after->node : NULL;
    const struct lyd_node *primitive =
        cluster_volumes_find_interrupted(backend->schema, survey->changes->after, change);
    const char *name = leaf_value(before, "name");
    if (primitive)
        add_restart(survey, primitive);
    if (primitive || !may_be_primary(survey, name))
        return;
    if (!after || leaf_is(after, "enabled", "false")) {
        if (survey->restores)
            ADD(survey, "the volume %s", name);
    } else if (may_move(survey, before, after)) {
        ADD(survey, "the volume %s, unless its primary is master of the instance %s", name,
            leaf_value(after, "vrrp-instance"));
    } else if (cluster_volume_loses_mount(before, after)) {
        ADD(survey, "a file system%s of the volume %s",
            child_node(before, "service") ? " and the services" : "", name);
    } else if (cluster_volume_loses_service(before, after)) {
        ADD(survey, "services of the volume %s", name);
    }
}

/* Logical volumes. */

/*
 * Return whether a logical volume is mounted. If the mount table cannot be read, assume that it is.
 */
static bool is_mounted(const char *group, const char *volume)
{
    char path[PATH_MAX], *rest = NULL;
    struct stat device;
    struct mount_line mount;
    snprintf(path, sizeof(path), "/dev/%s/%s", group, volume);
    if (stat(path, &device))
        return false;
    AUTO_FREE char *mounts = file_read_at(AT_FDCWD, "/proc/1/mountinfo", MOUNTS_MAX, NULL);
    bool found = !mounts;
    for (const char *line = mounts ? strtok_r(mounts, "\n", &rest) : NULL; line && !found;
         line = strtok_r(NULL, "\n", &rest))
        found =
            mount_line_read(line, &mount) && makedev(mount.major, mount.minor) == device.st_rdev;
    return found;
}

/*
 * Return the value of a logical volume's "activation" setting for a node. If `node` is NULL, return
 * the value for nodes without a setting of their own.
 */
static const char *activation_of(const struct lyd_node *volume, const char *node)
{
    const struct lyd_node *own = node ? lookup_child(volume, "node", node) : NULL;
    return leaf_value_or(own ? own : volume, "activation", "none");
}

/*
 * Return whether a change unmounts a logical volume on a node, by the rules of the storage
 * backend's plan.c.
 * @param after NULL if the volume is removed.
 */
static bool unmounts(const struct lyd_node *before, const struct lyd_node *after, const char *node)
{
    const struct lyd_node *former = child_node(before, "file-system"),
                          *wanted = child_node(after, "file-system");
    const char *point = leaf_value(former, "mount-point");
    if (!strcmp(activation_of(before, node), "none"))
        return false;
    return strcmp(activation_of(before, node), activation_of(after, node)) != 0 ||
           (point && (!leaf_is(wanted, "mount-point", point) ||
                      !leaf_is(wanted, "type", leaf_value(former, "type"))));
}

/*
 * Return whether a change unmounts a logical volume on any node. The result is derived from the
 * configuration alone, because other members' actual mounts are unknown.
 */
static bool unmounts_on_any_node(const struct lyd_node *before, const struct lyd_node *after)
{
    const struct lyd_node *const sides[] = {before, after};
    bool found = unmounts(before, after, NULL);
    for (size_t i = 0; i < sizeof(sides) / sizeof(const struct lyd_node *); i++)
        CHILDREN(sides[i], "node", node)
            found = found || unmounts(before, after, leaf_value(node, "name"));
    return found && leaf_value(child_node(before, "file-system"), "mount-point");
}

static void add_logical_volumes(const struct survey *survey, const struct change *change)
{
    const struct backend *backend = survey->call->backend;
    const struct lyd_node *before = change->before->node,
                          *after = change->after ? change->after->node : NULL;
    const struct lyd_node *top =
        lookup_container(backend->schema, survey->changes->after, CLUSTER_STORAGE);
    const char *group = leaf_value(before, "name");
    const bool by_dlm = leaf_is(before, "lock-type", "dlm");
    const bool shared =
        replica_in_group(backend->agent) && (by_dlm || leaf_is(before, "lock-type", "sanlock"));
    struct utsname own = {0};
    if ((by_dlm && child_node(top, "cluster-resources")) || (!shared && !survey->own))
        return;
    uname(&own);
    CHILDREN(before, "logical-volume", volume) {
        const char *name = leaf_value(volume, "name");
        const struct lyd_node *wanted = lookup_child(after, "logical-volume", name);
        if (shared ? unmounts_on_any_node(volume, wanted)
                   : unmounts(volume, wanted, own.nodename) && is_mounted(group, name))
            ADD(survey, "the file system of the logical volume %s/%s", group, name);
    }
}

/* Examining each member of the device group. */

static enum outcome survey_entry(struct survey *survey, const struct entry *entry,
                                 void (*add)(const struct survey *survey,
                                             const struct change *change))
{
    const struct backend *backend = survey->call->backend;
    const struct change_set *changes = survey->changes;
    const struct entry *wanted = snapshot_find(changes->after, entry->unit, entry->key);
    const char *own = transactions_view(backend->agent->transactions)->member;
    enum outcome outcome = DONE;
    for (size_t i = 0; i < survey->member_count && outcome == DONE; i++) {
        const char *member = survey->members[i].name;
        struct entry *before = NULL, *after = NULL;
        survey->member = &survey->members[i];
        survey->own = survey->member_count == 1 || !strcmp(member, own);
        outcome =
            cluster_entry_of_member(backend, changes->before, entry, member, &before, survey->err);
        if (outcome == DONE)
            outcome = cluster_entry_of_member(backend, changes->after, wanted, member, &after,
                                              survey->err);
        if (outcome == DONE && before && before != after)
            add(survey, &(struct change){entry->unit, before, after});
        entry_unref(before);
        entry_unref(after);
    }
    return outcome;
}

enum outcome cluster_interruptions_add(struct backend_call *call, const struct change_set *changes,
                                       bool restores, struct cluster_restarts *restarts,
                                       struct error *err)
{
    const struct agent *agent = call->backend->agent;
    struct survey survey = {
        .call = call, .changes = changes, .restores = restores, .restarts = restarts, .err = err};
    survey.member_count = agent->group ? group_members(agent->group, survey.members) : 0;
    if (!survey.member_count)
        snprintf(survey.members[survey.member_count++].name, GROUP_NAME_SIZE, "%s",
                 transactions_view(agent->transactions)->member);
    renames_join(changes, &survey.joined);
    bool done = true;
    EACH_ENTRY(agent->schema, changes->before, CLUSTER_VOLUME, entry)
        done = done && survey_entry(&survey, entry, add_volume) == DONE;
    EACH_ENTRY(agent->schema, changes->before, CLUSTER_STORAGE "/volume-group", entry)
        done = done && survey_entry(&survey, entry, add_logical_volumes) == DONE;
    change_set_free(&survey.joined);
    return done ? DONE : FAILED;
}
