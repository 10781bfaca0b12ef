#include "backends/storage/lock_space.h"

#include <stdio.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "base/string_match.h"

/* dlm_controld joins one process group of corosync for each lockspace. Its name ends with NUL. */
bool storage_lockspace_is_free(struct storage *storage, const char *group, char text[512])
{
    struct command tool = {0};
    command_add(&tool, "corosync-cpgtool", "-n");
    const bool is_known = tool_run(&tool, TOOL_READS_MS, &storage->ending);
    AUTO_FREE char *names = tool.output, *name = xformat("dlm:ls:lvm_%s\\x00", group);
    if (!is_known)
        memcpy(text, tool.text, sizeof(tool.text));
    else if (strstr(names, name))
        snprintf(text, 512,
                 "A node of the cluster uses a shared volume group %s already, on other disks. Use "
                 "names from /dev/disk/by-id that all nodes have. If its disks are lost, restart "
                 "each node that has used the group.",
                 group);
    else
        return true;
    return false;
}

/* The name takes effect only together with the list of nodes. */
static const char *find_cluster_name(const struct schema *schema, const struct snapshot *running)
{
    if (!lookup_list(schema, running, STORAGE_CLUSTER "/node").count)
        return NULL;
    return leaf_value(lookup_container(schema, running, STORAGE_CLUSTER), "name");
}

bool storage_renames_cluster(const struct change_set *changes, const struct schema *schema)
{
    const char *name = find_cluster_name(schema, changes->after);
    return name && storage_is_shared(schema, changes->after) &&
           !same_string(name, find_cluster_name(schema, changes->before));
}

/* The steps are those of lvmlockd(8), "changing dlm cluster name", and of tunegfs2(8). */
static enum outcome refuse_name(const struct lvm_group *group, const char *name, struct error *err)
{
    return refuse(
        err, TAG_INVALID_VALUE, STORAGE_CLUSTER "/name",
        "The shared volume group %s starts only in a cluster with the name %s. To change "
        "that, stop the group on all nodes. On one node, set use_lvmlockd = 1 in "
        "lvm.conf, and run 'vgchange --yes --lock-type none --lockopt force %s'. Activate "
        "each GFS2 there, run 'tunegfs2 -o locktable=%s:LOCK-TABLE' on it, and deactivate "
        "it. Rename the cluster. On that node, run 'systemctl start dlm lvmlockd' and "
        "'vgchange --yes --lock-type dlm %s'. Then start the group on all nodes.",
        group->name, group->cluster, group->name, name, group->name);
}

enum outcome storage_check_cluster_name(struct storage *storage, const struct snapshot *after,
                                        struct error *err)
{
    const char *name = find_cluster_name(storage->backend->schema, after);
    AUTO_REPORT struct lvm_report *report = storage_report_read(storage, NULL);
    if (!report)
        return fail(err, TAG_OPERATION_FAILED, STORAGE_TOP, "LVM does not answer.");
    EACH_ENTRY(storage->backend->schema, after, STORAGE_GROUP, entry) {
        const struct lvm_group *there = lvm_group_find(report, leaf_value(entry->node, "name"));
        if (there && *there->cluster && strcmp(there->cluster, name) != 0)
            return refuse_name(there, name, err);
    }
    return DONE;
}
