/*
 * The operational state of storage, from LVM's last report and the kernel. Any thread.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/core/state.h"
#include "backends/storage/storage.h"

/* The data sources of one read of the operational state. */
struct reading {
    struct storage *storage;
    const struct lvm_report *report;
    const struct kernel_view *view;
};

/* Add a leaf, unless its text is NULL or empty. */
static void put_text(struct lyd_node *node, const char *leaf, const char *text)
{
    state_add(node, leaf, text && *text ? text : NULL);
}

/* File systems. */

static const char *condition_of(struct storage *storage, const struct kernel_mount *mount,
                                const struct kernel_gfs2 *gfs2)
{
    return !mount                                ? "inactive"
           : storage_has_stopped(storage, mount) ? "withdrawn"
           : gfs2->recovering                    ? "recovering"
           : gfs2->frozen                        ? "frozen"
                                                 : "mounted";
}

static void add_usage(struct reading *reading, struct lyd_node *node,
                      const struct kernel_mount *mount)
{
    struct storage_usage usage;

    if (!storage_usage_read(reading->storage, mount->point, &usage) || !usage.capacity)
        return;
    state_add_number(node, "capacity", usage.capacity / MEBIBYTE);
    state_add_number(node, "used", usage.used / MEBIBYTE);
}

static void add_file_system(struct reading *reading, struct lyd_node *node,
                            const struct storage_volume *volume, const struct kernel_device *device)
{
    const struct kernel_mount *mount = kernel_mount_of(reading->view, device, volume);
    struct kernel_gfs2 gfs2 = {0};
    struct kernel_members members;
    bool is_gfs2 = volume->type == STORAGE_GFS2 && kernel_gfs2_read(mount, &gfs2);
    state_add(node, "condition", condition_of(reading->storage, mount, &gfs2));
    if (mount)
        add_usage(reading, node, mount);
    if (is_gfs2 && gfs2.journal >= 0)
        state_add_number(node, "journal", (uint64_t)gfs2.journal);
    if (*volume->lock_table && kernel_members_read(volume->lock_table, &members))
        state_add_number(node, "mounters", members.count);
}

/* Volumes. */

static const char *lock_of(const struct reading *reading, const struct storage_volume *volume,
                           const struct lvm_volume *there, const struct kernel_device *device)
{
    static const char *const words[] = {"none", "none", "exclusive", "shared"};
    const bool holds = !strcmp(there->holder, reading->storage->host);
    return words[!device ? 0 : holds ? STORAGE_EXCLUSIVE : volume->activation];
}

/*
 * Return whether the node that a volume's LVM tag names as its exclusive user is still in the
 * group's lockspace. The tag alone proves nothing, since a lost node leaves it behind.
 */
static bool still_holds(const struct storage_group *group, const struct lvm_volume *there)
{
    struct kernel_members members;
    char lockspace[STORAGE_NAME_SIZE + 8];
    snprintf(lockspace, sizeof(lockspace), "lvm_%s", group->name);
    if (!kernel_members_read(lockspace, &members))
        return true;
    for (size_t i = 0; i < members.count; i++)
        if (members.nodes[i] == there->holder_node)
            return true;
    return false;
}

static void add_volume(struct reading *reading, struct lyd_node *node,
                       const struct storage_group *group, const struct storage_volume *volume)
{
    const struct lvm_group *in = lvm_group_find(reading->report, group->name);
    const struct lvm_volume *there = lvm_volume_find(in, volume->name);
    const struct kernel_device *device = kernel_device_find(reading->view, in, there);
    struct lyd_node *file_system = (struct lyd_node *)child_node(node, "file-system");
    char path[STORAGE_PATH_SIZE];
    if (file_system)
        add_file_system(reading, file_system, volume, device);
    if (!there)
        return;
    storage_device_path(group, volume, path);
    put_text(node, "uuid", there->uuid);
    state_add_number(node, "present-size", there->size / MEBIBYTE);
    state_add_flag(node, "active", device);
    state_add(node, "device", device ? path : NULL);
    if (!group->shared)
        return;
    state_add(node, "lock", lock_of(reading, volume, there, device));
    put_text(node, "exclusive-holder", still_holds(group, there) ? there->holder : NULL);
}

/* Groups. */

static void add_group(struct reading *reading, struct lyd_node *node)
{
    AUTO_GROUP struct storage_group *group = storage_group_new(node, reading->storage->host);
    const struct lvm_group *there = lvm_group_find(reading->report, group->name);
    struct storage_runtime runtime;
    storage_runtime_read(reading->storage, group->name, &runtime);
    put_text(node, "fault", runtime.fault);
    if (runtime.order.kind)
        order_add_state(&runtime.order, "stop", node);
    if (there) {
        put_text(node, "uuid", there->uuid);
        state_add_number(node, "size", there->size / MEBIBYTE);
        state_add_number(node, "free", there->free / MEBIBYTE);
        state_add_number(node, "missing-disks", there->missing);
        state_add_time(node, "last-seen", reading->report->read);
    }
    size_t next = 0;
    CHILDREN(node, "logical-volume", child)
        add_volume(reading, (struct lyd_node *)child, group, &group->volumes[next++]);
}

/* The lock manager. */

static const char *daemon_word(bool needed, bool runs)
{
    return runs ? "running" : needed ? "missing" : "unneeded";
}

static void add_lockspace(struct reading *reading, struct lyd_node *node, const char *name)
{
    struct storage *storage = reading->storage;
    struct storage_wait wait = {.since = 0};
    struct kernel_members members;
    struct lyd_node *space = state_add_row(node, "lockspace", name, NULL);
    if (!kernel_members_read(name, &members))
        return;
    for (size_t i = 0; i < members.count; i++)
        state_add_number(space, "member", members.nodes[i]);
    uv_mutex_lock(&storage->lock);
    for (size_t i = 0; i < storage->wait_count; i++)
        if (!strcmp(storage->waits[i].lockspace, name))
            wait = storage->waits[i];
    uv_mutex_unlock(&storage->lock);
    put_text(space, "waiting", wait.since ? wait.what : NULL);
    state_add_time(space, "waiting-since", wait.since);
}

static void add_lock_manager(struct reading *reading, struct lyd_node *top,
                             const struct snapshot *running)
{
    struct lyd_node *node = (struct lyd_node *)child_node(top, "lock-manager");
    const struct schema *schema = reading->storage->backend->schema;
    bool needed = storage_is_shared(schema, running);
    bool sanlock = storage_has_sanlock(schema, running);
    char cluster[64], *names = kernel_lockspaces();
    if (!node)
        node = state_add_container(top, "lock-manager");
    kernel_cluster_name(cluster);
    put_text(node, "cluster-name", cluster);
    state_add(node, "dlm-controld", daemon_word(needed, storage_runs_dlm()));
    state_add(node, "sanlock", daemon_word(sanlock, storage_runs_sanlock()));
    state_add(node, "lvmlockd", daemon_word(needed || sanlock, storage_runs_lvmlockd()));
    for (const char *name = names; *name; name += strlen(name) + 1)
        add_lockspace(reading, node, name);
    free(names);
}

enum outcome storage_operational(struct backend *backend, const struct state_request *request,
                                 struct error *err)
{
    struct storage *storage = backend->data;
    AUTO_REPORT struct lvm_report *report = storage_report_take(storage);
    struct kernel_view *view = kernel_view_read();
    struct reading reading = {.storage = storage, .report = report, .view = view};
    atomic_store(&storage->wanted, true);
    for (size_t i = 0; i < request->count; i++) {
        const struct unit *unit = request->entries[i]->unit;
        if (!strcmp(unit->path, STORAGE_GROUP))
            add_group(&reading, request->nodes[i]);
        else if (!strcmp(unit->path, STORAGE_TOP))
            add_lock_manager(&reading, request->nodes[i], request->running);
    }
    kernel_view_free(view);
    return DONE;
}
