#include "backends/cluster/interruptions.h"

#include <fcntl.h>
#include <stdarg.h>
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
#include "backends/cluster/shared_storage.h"
#include "backends/cluster/volumes.h"
#include "base/file.h"
#include "base/mount_line.h"

#define MOUNTS_MAX ((size_t)16 << 20)

__attribute__((format(printf, 3, 4))) static enum outcome
add(struct backend_call *call, struct error *err, const char *format, ...)
{
    char text[1024];
    va_list values;
    va_start(values, format);
    vsnprintf(text, sizeof(text), format, values);
    va_end(values);
    return lyd_new_term(call->reply, NULL, CLUSTER_TAKEN_DOWN, text, 1, NULL) ? fail_memory(err)
                                                                              : DONE;
}

/* Replicated volumes. */

/* Whether an instance that a volume begins to follow may have another master than its primary. */
static bool may_move(const struct agent *agent, const struct lyd_node *before,
                     const struct lyd_node *after, bool primary_here)
{
    const char *instance = leaf_value(after, "vrrp-instance");
    return instance && !leaf_is(before, "vrrp-instance", instance) &&
           standing_get(agent, STANDING_INSTANCE, instance, STANDING_UNKNOWN) !=
               (primary_here ? STANDING_MASTER : STANDING_BACKUP);
}

static enum outcome add_volume(struct backend_call *call, const struct lyd_node *before,
                               const struct lyd_node *after, bool restores, struct error *err)
{
    struct agent *agent = call->backend->agent;
    const char *name = leaf_value(before, "name");
    const bool here =
        standing_get(agent, STANDING_VOLUME, name, STANDING_UNKNOWN) == STANDING_MASTER;
    if (!here && !readiness_peers(agent, SERVICE_VOLUME, name).serving)
        return DONE;
    if (!leaf_flag(after, "enabled"))
        return restores ? add(call, err, "the volume %s", name) : DONE;
    if (may_move(agent, before, after, here))
        return add(call, err, "the volume %s, unless its primary is master of the instance %s",
                   name, leaf_value(after, "vrrp-instance"));
    if (cluster_volume_loses_mount(before, after))
        return add(call, err, "a file system%s of the volume %s",
                   child_node(before, "service") ? " and the services" : "", name);
    return cluster_volume_loses_service(before, after)
               ? add(call, err, "services of the volume %s", name)
               : DONE;
}

/* Logical volumes. */

/* Mounts that cannot be read may have the volume. */
static bool is_mounted(const char *group, const char *volume)
{
    char path[PATH_MAX], *rest = NULL;
    struct stat device;
    struct mount_line mount;
    snprintf(path, sizeof(path), "/dev/%s/%s", group, volume);
    if (stat(path, &device))
        return false;
    char *mounts = file_read_at(AT_FDCWD, "/proc/1/mountinfo", MOUNTS_MAX, NULL);
    bool found = !mounts;
    for (const char *line = mounts ? strtok_r(mounts, "\n", &rest) : NULL; line && !found;
         line = strtok_r(NULL, "\n", &rest))
        found =
            mount_line_read(line, &mount) && makedev(mount.major, mount.minor) == device.st_rdev;
    free(mounts);
    return found;
}

/* @param node NULL: one that the volume does not name. */
static const char *activation_of(const struct lyd_node *volume, const char *node)
{
    const struct lyd_node *own = node ? lookup_child(volume, "node", node) : NULL;
    return leaf_value_or(own ? own : volume, "activation", "none");
}

/* As plan.c of the storage backend decides it. @param after NULL: the volume is removed. */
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

/* The mounts of other members are not known, so their configuration counts. */
static bool unmounts_on_any_node(const struct lyd_node *before, const struct lyd_node *after)
{
    const struct lyd_node *const sides[] = {before, after};
    bool found = unmounts(before, after, NULL);
    for (size_t i = 0; i < sizeof(sides) / sizeof(const struct lyd_node *); i++)
        CHILDREN(sides[i], "node", node)
            found = found || unmounts(before, after, leaf_value(node, "name"));
    return found && leaf_value(child_node(before, "file-system"), "mount-point");
}

static enum outcome add_logical_volumes(struct backend_call *call, const struct lyd_node *before,
                                        const struct lyd_node *after, struct error *err)
{
    const char *group = leaf_value(before, "name");
    const bool shared =
        replica_in_group(call->backend->agent) &&
        (leaf_is(before, "lock-type", "dlm") || leaf_is(before, "lock-type", "sanlock"));
    struct utsname own = {0};
    enum outcome outcome = DONE;
    uname(&own);
    CHILDREN(before, "logical-volume", volume) {
        const char *name = leaf_value(volume, "name");
        const struct lyd_node *wanted = lookup_child(after, "logical-volume", name);
        if (outcome == DONE &&
            (shared ? unmounts_on_any_node(volume, wanted)
                    : unmounts(volume, wanted, own.nodename) && is_mounted(group, name)))
            outcome = add(call, err, "the file system of the logical volume %s/%s", group, name);
    }
    return outcome;
}

enum outcome cluster_interruptions_add(struct backend_call *call, const struct change *change,
                                       const struct snapshot *after, bool restores,
                                       struct error *err)
{
    if (!change->before)
        return DONE;
    const struct lyd_node *former = change->before->node,
                          *wanted = change->after ? change->after->node : NULL;
    if (!strcmp(change->unit->path, CLUSTER_VOLUME))
        return add_volume(call, former, wanted, restores, err);
    if (strcmp(change->unit->path, CLUSTER_STORAGE "/volume-group") != 0)
        return DONE;
    const struct lyd_node *top = lookup_container(call->backend->schema, after, CLUSTER_STORAGE);
    const bool by_cluster =
        child_node(top, "cluster-resources") && leaf_is(former, "lock-type", "dlm");
    return by_cluster ? DONE : add_logical_volumes(call, former, wanted, err);
}
