/*
 * Checks that each volume group has only one owner: the agent, or a resource of the cluster
 * manager. Also finds the configured objects that are built on a logical volume.
 */
#include <stdio.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/storage/lvm/commands.h"
#include "backends/storage/storage.h"
#include "base/string_match.h"

static const char *parameter_of(const struct lyd_node *resource, const char *name)
{
    return leaf_value(lookup_child(resource, "parameter", name), "value");
}

/* Return whether a cluster resource activates the volume group, or mounts one of its volumes. */
static bool has_group(const struct lyd_node *resource, const char *group)
{
    const char *device = parameter_of(resource, "device");
    if (leaf_is(resource, "type", "LVM-activate"))
        return same_string(parameter_of(resource, "vgname"), group);
    return leaf_is(resource, "type", "Filesystem") && device &&
           storage_is_volume(device, group, NULL);
}

/* Return whether a cluster resource starts lvmlockd, the lock manager of shared volume groups. */
static bool has_locks(const struct lyd_node *resource, const char *group)
{
    return leaf_is(resource, "type", "lvmlockd");
}

/*
 * Return the first configured cluster resource for which has() is true, or NULL. The members of
 * resource groups and clones are searched too.
 */
static const struct lyd_node *find_resource(const struct schema *schema,
                                            const struct snapshot *running, const char *group,
                                            bool (*has)(const struct lyd_node *, const char *))
{
    static const char *const lists[] = {"/resource", "/group", "/clone"};
    for (size_t i = 0; i < COUNT(lists); i++) {
        char path[64];
        snprintf(path, sizeof(path), STORAGE_CLUSTER "%s", lists[i]);
        EACH_ENTRY(schema, running, path, entry) {
            if (has(entry->node, group))
                return entry->node;
            CHILDREN(entry->node, "member", member)
                if (has(member, group))
                    return member;
        }
    }
    return NULL;
}

enum outcome storage_check_owners(const struct schema *schema, const struct snapshot *running,
                                  struct error *err)
{
    const struct lyd_node *resource;
    if (storage_is_lent(schema, running) && !schema_unit_find(schema, STORAGE_CLUSTER))
        return refuse(err, TAG_OPERATION_NOT_SUPPORTED, STORAGE_TOP "/cluster-resources",
                      "This noriad was built without the engine 'cluster', which would make these "
                      "resources. Remove cluster-resources, or use a build with that engine.");
    EACH_ENTRY(schema, running, STORAGE_GROUP, entry) {
        const char *group = leaf_value(entry->node, "name");
        char path[200];
        if (!(resource = find_resource(schema, running, group, has_group)))
            continue;
        snprintf(path, sizeof(path), STORAGE_GROUP "[name='%s']", group);
        return refuse(err, TAG_INVALID_VALUE, path,
                      "The volume group %s has two owners: the cluster's resource %s activates or "
                      "mounts it, too. Remove one of the two; 'when-removed keep-data' leaves the "
                      "group as it is.",
                      group, leaf_value(resource, "name"));
    }
    if (storage_is_shared(schema, running) &&
        (resource = find_resource(schema, running, "", has_locks)))
        return refuse(err, TAG_INVALID_VALUE, STORAGE_TOP "/lock-manager",
                      "The lock manager of shared volume groups has two owners: the cluster's "
                      "resource %s starts lvmlockd, too. Remove that resource; with the container "
                      "cluster-resources of storage, the agent makes its own.",
                      leaf_value(resource, "name"));
    return DONE;
}

/*
 * Refuse the handover to pacemaker if lvmlockd is already running and lvm.conf lacks use_lvmlockd.
 * The resource agent of lvmlockd sets that option only when it starts the daemon itself. Without
 * the option, LVM-activate leaves a volume active, the stop of lvmlockd fails, and the node is
 * fenced.
 */
enum outcome storage_check_lvm_conf(struct storage *storage, struct error *err)
{
    AUTO_FREE char *setting =
        tool_read(ARGUMENTS("lvm", "lvmconfig", "--typeconfig", "full", "global/use_lvmlockd"),
                  &storage->ending);
    const bool off = setting && strstr(setting, "use_lvmlockd=0");
    if (!off || !storage_runs_lvmlockd())
        return DONE;
    return refuse(err, TAG_INVALID_VALUE, STORAGE_TOP "/cluster-resources",
                  "The cluster's resource agents cannot see shared volume groups, so their first "
                  "stop would fence the node. Set 'use_lvmlockd = 1' in the section global of "
                  "/etc/lvm/lvm.conf on all nodes.");
}

/* Finding what is built on a logical volume. */

/* Return whether a path refers to a logical volume, directly or through any link. */
static bool names_volume(const char *path, const char *group, const char *volume)
{
    char own[2 * LVM_NAME_SIZE + 8];
    if (!path || storage_is_volume(path, group, volume))
        return path;
    snprintf(own, sizeof(own), "/dev/%s/%s", group, volume);
    const dev_t number = *path == '/' ? kernel_device_number(path) : 0;
    return number && number == kernel_device_number(own);
}

/*
 * Return the value that a leaf of a DRBD volume has on one host: the on-node override, or else the
 * common value.
 */
static const char *value_on(const struct lyd_node *replicated, const char *host, const char *leaf)
{
    const size_t length = strcspn(host, ".");
    CHILDREN(replicated, "on-node", child) {
        const char *name = leaf_value(child, "name");
        if (strcspn(name, ".") == length && !strncmp(name, host, length) && leaf_value(child, leaf))
            return leaf_value(child, leaf);
    }
    return leaf_value(replicated, leaf);
}

static bool lies_on(const struct lyd_node *entry, const char *host, const char *group,
                    const char *volume)
{
    CHILDREN(entry, "physical-volume", child)
        if (names_volume(leaf_value(child, "device"), group, volume))
            return true;
    CHILDREN(entry, "volume", child)
        if (names_volume(value_on(child, host, "disk"), group, volume) ||
            names_volume(value_on(child, host, "meta-disk"), group, volume))
            return true;
    return false;
}

bool storage_find_user(const struct storage *storage, const struct snapshot *running,
                       const char *group, const char *volume, char text[512])
{
    static const char *const kinds[][2] = {{STORAGE_RESOURCE, "replicated resource"},
                                           {STORAGE_GROUP, "volume group"}};
    for (size_t i = 0; i < COUNT(kinds); i++) {
        EACH_ENTRY(storage->backend->schema, running, kinds[i][0], entry) {
            if (!lies_on(entry->node, storage->host, group, volume))
                continue;
            snprintf(text, 512,
                     "%s/%s is a disk of the %s %s, whose data would be lost. Remove that, too, or "
                     "give it another disk.",
                     group, volume, kinds[i][1], leaf_value(entry->node, "name"));
            return true;
        }
    }
    return false;
}

bool storage_is_lent(const struct schema *schema, const struct snapshot *running)
{
    return child_node(lookup_container(schema, running, STORAGE_TOP), "cluster-resources");
}

struct storage_group *storage_group_read(const struct storage *storage,
                                         const struct snapshot *running,
                                         const struct lyd_node *node)
{
    struct storage_group *group = storage_group_new(node, storage->host);
    if (!group)
        return NULL;
    group->lent =
        group->shared && !group->sanlock && storage_is_lent(storage->backend->schema, running);
    group->host_id = storage_host_id(storage, running);
    return group;
}
