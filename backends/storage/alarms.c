/*
 * Alarms of storage, each with advice for the operator.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "agent/event/alarms.h"
#include "backends/storage/storage.h"
#include "base/clock.h"

#define SECOND INT64_C(1000000000)
#define WAITS (30 * SECOND)

/* How long groups may take to come up after the start of the agent. */
#define STARTS (10 * SECOND)

#define PREFIX "noria-storage:storage-"

#define SET(agent, is, resource_path, name, severity, ...)                                         \
    do {                                                                                           \
        const struct alarm_id id = {.resource = (resource_path), .type = PREFIX name};             \
        if (is)                                                                                    \
            alarm_raise(agent, &id, severity, __VA_ARGS__);                                        \
        else                                                                                       \
            alarm_clear(agent, &id, NULL);                                                         \
    } while (0)

/* A volume whose alarms are looked at. */
struct look {
    struct storage *storage;
    struct agent *agent;
    const struct storage_group *group;
    const struct lvm_group *there;
    bool answers;  /* The last query of LVM succeeded. */
    bool reported; /* The report is newer than the last change. */
    const struct kernel_view *view;
    unsigned nodes; /* that the cluster has, as far as dlm knows */
};

static unsigned percent_of(struct storage *storage, const char *point)
{
    unsigned percent = 0;
    uv_mutex_lock(&storage->lock);
    for (size_t i = 0; i < storage->usage_count; i++)
        if (!strcmp(storage->usages[i].point, point) && storage->usages[i].capacity)
            percent = (unsigned)(storage->usages[i].used * 100 / storage->usages[i].capacity);
    uv_mutex_unlock(&storage->lock);
    return percent;
}

static void look_at_volume(const struct look *look, const struct storage_volume *volume)
{
    char path[400];
    struct kernel_members mounters = {.count = 0};
    const struct kernel_device *device =
        kernel_device_find(look->view, look->there, lvm_volume_find(look->there, volume->name));
    const struct kernel_mount *mount = kernel_mount_of(look->view, device, volume);
    const unsigned percent = mount ? percent_of(look->storage, mount->point) : 0;
    snprintf(path, sizeof(path), STORAGE_GROUP "[name='%s']/logical-volume[name='%s']",
             look->group->name, volume->name);
    if (volume->type == STORAGE_GFS2 && look->group->shared)
        kernel_members_read(volume->lock_table, &mounters);
    unsigned nodes = look->nodes > volume->without ? look->nodes - volume->without : 0;
    unsigned wanted = volume->activation == STORAGE_SHARED && nodes > mounters.count
                          ? nodes
                          : (unsigned)mounters.count;
    SET(look->agent, storage_has_stopped(look->storage, mount), path, "withdrawn", ALARM_CRITICAL,
        volume->type == STORAGE_GFS2
            ? "GFS2 has withdrawn from %s/%s (%s) on %s after an error: everything there "
              "fails. Stop the programs that use it, look at the disk, restart this node, and "
              "run fsck.gfs2 while no node has it mounted. Do not mount it again before."
            : "The file system of %s/%s (%s) has stopped on %s after an error: writes fail. "
              "Stop the programs that use it, look at the disk, unmount it by umount, and call "
              "the action start of the group.",
        look->group->name, volume->name, mount ? mount->point : "", look->storage->host);
    SET(look->agent, percent && percent >= volume->threshold, path, "nearly-full", ALARM_MAJOR,
        "%s (%s/%s) is filled to %u percent. Raise the size of the logical volume, or delete "
        "files.",
        mount ? mount->point : "", look->group->name, volume->name, percent);
    SET(look->agent, volume->type == STORAGE_GFS2 && wanted > volume->journals, path,
        "few-journals", ALARM_MAJOR,
        "%s/%s has %u journals for %u nodes: the last of them cannot mount it. Raise journals to "
        "%u.",
        look->group->name, volume->name, volume->journals, wanted, wanted);
}

/* Whether disks have gone since the group was reconciled. */
static bool lacks_disks(const struct look *look, char text[512])
{
    if (look->reported && !look->there)
        snprintf(text, 512, "LVM finds no volume group %s on its disks.", look->group->name);
    else if (look->there && look->there->missing)
        snprintf(text, 512,
                 "%u of its %zu disks %s missing: volumes that lie there fail. See that the disks "
                 "are there, and look at 'pvs'.",
                 look->there->missing, look->group->disk_count,
                 look->there->missing == 1 ? "is" : "are");
    return *text;
}

/* Describe a difference from the configuration that no job has reported. */
static void find_difference(const struct look *look, const struct storage_runtime *runtime,
                            char text[512])
{
    if (!runtime->known && !runtime->order.kind && !atomic_load(&look->storage->commits) &&
        uv_hrtime() - look->storage->begun >= STARTS) {
        snprintf(text, 512, "The agent is still starting it%s.",
                 look->group->shared ? ", and waits for its locks, which can take minutes" : "");
        return;
    }
    if (*runtime->fault || runtime->order.kind || !runtime->known || look->group->lent ||
        atomic_load(&look->storage->commits)) {
        snprintf(text, 512, "%s", runtime->fault);
        return;
    }
    if (lacks_disks(look, text))
        return;
    for (size_t i = 0; look->there && i < look->group->volume_count; i++) {
        const struct storage_volume *volume = &look->group->volumes[i];
        const struct lvm_volume *there = lvm_volume_find(look->there, volume->name);
        const struct kernel_device *device = kernel_device_find(look->view, look->there, there);
        if (volume->activation == STORAGE_INACTIVE || !there)
            continue;
        if (!device || (*volume->mount_point && !kernel_mount_find(look->view, device)))
            snprintf(text, 512,
                     "%s is not %s, though nobody has told the agent so. Call the action start of "
                     "the group.",
                     volume->name, device ? "mounted" : "active");
    }
}

static void look_at_group(struct look *look)
{
    char path[200], text[512] = "";
    struct storage_runtime runtime;
    storage_runtime_read(look->storage, look->group->name, &runtime);
    snprintf(path, sizeof(path), STORAGE_GROUP "[name='%s']", look->group->name);
    find_difference(look, &runtime, text);
    if (*text || (look->answers && runtime.known)) /* else keep the alarm */
        SET(look->agent, *text, path, "not-as-configured", ALARM_MAJOR,
            "The volume group %s is not as it is configured: %s", look->group->name, text);
    for (size_t i = 0; i < look->group->volume_count; i++)
        look_at_volume(look, &look->group->volumes[i]);
}

/* The lock manager. */

static void look_at_waits(struct storage *storage)
{
    const bool raised = alarm_is_active(storage->backend->agent,
                                        &(struct alarm_id){.resource = STORAGE_TOP "/lock-manager",
                                                           .type = PREFIX "recovery-waits"});
    struct storage_wait wait = {.since = 0};
    uv_mutex_lock(&storage->lock);
    const bool known = storage->waits_known;
    for (size_t i = 0; i < storage->wait_count; i++)
        if (!wait.since || storage->waits[i].since < wait.since)
            wait = storage->waits[i];
    uv_mutex_unlock(&storage->lock);
    if (!known)
        return;
    char advice[160] = "";
    if (wait.lost && !strcmp(wait.what, "fencing"))
        snprintf(advice, sizeof(advice),
                 " If the node with the id %lu cannot be fenced: see that it is off, and confirm "
                 "that by 'dlm_tool fence_ack %lu'.",
                 wait.lost, wait.lost);
    SET(storage->backend->agent, wait.since && (raised || clock_now() - wait.since >= WAITS),
        STORAGE_TOP "/lock-manager", "recovery-waits", ALARM_CRITICAL,
        "The locks of %s wait for %s, and programs that use it hang.%s", wait.lockspace, wait.what,
        advice);
}

static void look_at_daemons(struct storage *storage, const struct snapshot *running)
{
    const struct schema *schema = storage->backend->schema;
    const char *fencing = storage_fencing(schema, running);
    const bool shared = storage_is_shared(schema, running);
    const bool sanlock = storage_has_sanlock(schema, running);
    const bool lvmlockd = storage_runs_lvmlockd();
    const bool dlm = sanlock ? storage_runs_sanlock() : storage_runs_dlm();
    char *names = kernel_lockspaces();
    SET(storage->backend->agent, (shared || sanlock) && (!dlm || !lvmlockd),
        STORAGE_TOP "/lock-manager", "lock-manager-gone", ALARM_CRITICAL,
        "%s does not run on %s: %s",
        dlm       ? "lvmlockd"
        : sanlock ? "sanlock"
                  : "dlm_controld",
        storage->host,
        sanlock && !dlm
            ? "no volume can be activated. The agent starts it again, unless the node's "
              "watchdog resets it before."
        : storage_is_lent(schema, running) ? "see its resource in the cluster, storage-locks."
        : dlm             ? "no volume group can be changed. The agent starts it again."
        : names && *names ? "the loss of a node is not dealt with. Restart this node."
                          : "shared volume groups cannot be used. See that corosync runs.");
    SET(storage->backend->agent, shared && dlm && !storage_fencing_is_in_force(storage),
        STORAGE_TOP "/lock-manager", "fencing-outdated", ALARM_MAJOR,
        "Lost nodes are fenced on %s as it was configured when dlm_controld began, as there are "
        "locks. %s, or restart it.",
        storage->host,
        storage_is_lent(schema, running)
            ? "Put this node into standby in the cluster, and back"
            : "Call stop and then start for all shared volume groups of this node");
    const bool unwatched = sanlock && atomic_load(&storage->unwatched);
    SET(storage->backend->agent, unwatched || (shared && fencing && !strcmp(fencing, "none")),
        STORAGE_TOP "/lock-manager", "no-fencing", ALARM_WARNING, "%s",
        unwatched
            ? "sanlock runs without a watchdog: a node that has lost its disks for a while may "
              "write to volumes that another one has taken over. Have wdmd run, and remove '-w "
              "0' from sanlock_opts in /etc/default/sanlock."
            : "Lost nodes are not fenced: both parts of a divided cluster may write to shared "
              "volume groups. Configure fencing.");
    free(names);
}

static bool is_stale(struct storage *storage)
{
    uv_mutex_lock(&storage->lock);
    const bool stale = storage->stale;
    uv_mutex_unlock(&storage->lock);
    return stale;
}

void storage_alarms(struct storage *storage, const struct snapshot *running)
{
    const struct entry_list list = lookup_list(storage->backend->schema, running, STORAGE_GROUP);
    struct lvm_report *report = list.count ? storage_report_take(storage) : NULL;
    struct kernel_view *view = list.count ? kernel_view_read() : NULL;
    struct look look = {.storage = storage,
                        .agent = storage->backend->agent,
                        .view = view,
                        .nodes = list.count ? kernel_count_nodes() : 0,
                        .answers = report,
                        .reported = report && !is_stale(storage)};
    for (size_t i = 0; view && i < list.count; i++) {
        struct storage_group *group = storage_group_read(storage, running, list.entries[i]->node);
        look.group = group;
        look.there = group ? lvm_group_find(report, group->name) : NULL;
        if (group)
            look_at_group(&look);
        storage_group_free(group);
    }
    look_at_waits(storage);
    look_at_daemons(storage, running);
    kernel_view_free(view);
    lvm_report_unref(report);
}

void storage_alarms_forget(struct storage *storage, const struct snapshot *before,
                           const struct snapshot *running)
{
    EACH_ENTRY(storage->backend->schema, before, STORAGE_GROUP, entry) {
        struct storage_group *old = storage_group_read(storage, before, entry->node);
        if (!old)
            continue;
        struct storage_group *now =
            storage_group_read(storage, running, storage_group_find(storage, running, old->name));
        char path[400];
        int length = snprintf(path, sizeof(path), STORAGE_GROUP "[name='%s']", old->name);
        if (!now)
            alarm_clear_resource(storage->backend->agent, path);
        for (size_t j = 0; now && j < old->volume_count; j++) {
            const char *name = old->volumes[j].name;
            if (storage_volume_find(now, name))
                continue;
            snprintf(path + length, sizeof(path) - (size_t)length, "/logical-volume[name='%s']",
                     name);
            alarm_clear_resource(storage->backend->agent, path);
        }
        storage_group_free(old);
        storage_group_free(now);
    }
}
