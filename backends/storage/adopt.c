/*
 * Adoption: builds the storage configuration from LVM's existing volume groups, their current
 * mounts, and /etc/fstab.
 */
#include <inttypes.h>
#include <mntent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include "backends/storage/storage.h"
#include "base/clock.h"
#include "base/string_match.h"

#define FSTAB "/etc/fstab"

struct adoption {
    const struct schema *schema;
    const struct kernel_view *view;
    struct lyd_node *top;
    const char *resources; /* The parameters of pacemaker's resources as XML, or NULL. */
    bool failed;           /* Memory has run out, or the YANG module has rejected a value. */
};

static struct lyd_node *add_list(struct adoption *adoption, struct lyd_node *parent,
                                 const char *name, const char *key)
{
    struct lyd_node *node = NULL;
    if (!parent || lyd_new_list(parent, NULL, name, 0, &node, key))
        adoption->failed = true;
    return node;
}

static void add(struct adoption *adoption, struct lyd_node *parent, const char *name,
                const char *value)
{
    if (!parent || lyd_new_term(parent, NULL, name, value, 0, NULL))
        adoption->failed = true;
}

/*
 * Build the path /dev/disk/FOLDER/VALUE from the value of an fstab(5) tag such as UUID=, without
 * any quotes around the value.
 */
static void make_path(char path[STORAGE_PATH_SIZE], const char *folder, const char *value)
{
    value += *value == '"';
    snprintf(path, STORAGE_PATH_SIZE, "/dev/disk/%s/%.*s", folder, (int)strcspn(value, "\""),
             value);
}

/*
 * Return whether `name` refers to the device of an active volume. `name` is a path, or an fstab(5)
 * tag such as UUID=....
 */
static bool is_device(const char *name, const struct kernel_device *device)
{
    static const char *const tags[][2] = {
        {"UUID=", "by-uuid"}, {"LABEL=", "by-label"}, {"ID=", "by-id"}};
    char path[STORAGE_PATH_SIZE];
    struct stat status;
    snprintf(path, sizeof(path), "%s", name);
    for (size_t i = 0; i < COUNT(tags); i++)
        if (starts_with(name, tags[i][0]))
            make_path(path, tags[i][1], name + strlen(tags[i][0]));
    return device && *path == '/' && !stat(path, &status) && S_ISBLK(status.st_mode) &&
           status.st_rdev == makedev(device->major, device->minor);
}

/*
 * Find a volume's line in /etc/fstab. Return the entry that getmntent_r() has filled in, or NULL.
 */
static struct mntent *find_entry(const char *group, const char *volume,
                                 const struct kernel_device *device, struct mntent *entry,
                                 char *buffer, size_t size)
{
    struct mntent *found = NULL;
    FILE *file = setmntent(FSTAB, "re");
    while (file && (found = getmntent_r(file, entry, buffer, (int)size)) &&
           !storage_is_volume(found->mnt_fsname, group, volume) &&
           !is_device(found->mnt_fsname, device))
        ;
    if (file)
        endmntent(file);
    return found;
}

static bool is_known(const char *type)
{
    return !strcmp(type, "ext4") || !strcmp(type, "xfs") || !strcmp(type, "gfs2");
}

static void add_file_system(struct adoption *adoption, struct lyd_node *parent,
                            const struct lvm_group *group, const struct lvm_volume *volume)
{
    char buffer[4096];
    struct mntent entry;
    struct lyd_node *node = NULL;
    const struct kernel_device *device = kernel_device_find(adoption->view, group, volume);
    const struct kernel_mount *mount = kernel_mount_find(adoption->view, device);
    const struct mntent *noted =
        find_entry(group->name, volume->name, device, &entry, buffer, sizeof(buffer));
    const char *type = mount ? mount->type : noted ? noted->mnt_type : "";
    const char *point = mount ? mount->point : noted ? noted->mnt_dir : "";
    if (!is_known(type))
        return;
    if (lyd_new_inner(parent, NULL, "file-system", 0, &node))
        adoption->failed = true;
    add(adoption, node, "type", type);
    if (mount || !hasmntopt(noted, "noauto"))
        add(adoption, node, "mount-point", point);
    if (noted && strcmp(noted->mnt_opts, "defaults") != 0)
        add(adoption, node, "options", noted->mnt_opts);
}

static void add_volume(struct adoption *adoption, struct lyd_node *parent,
                       const struct lvm_group *group, const struct lvm_volume *volume)
{
    struct lyd_node *node = add_list(adoption, parent, "logical-volume", volume->name);
    const struct kernel_device *device = kernel_device_find(adoption->view, group, volume);
    char size[24];
    snprintf(size, sizeof(size), "%" PRIu64, volume->size / MEBIBYTE);
    add(adoption, node, "size", size);
    if (!device)
        add(adoption, node, "activation", "none");
    else if (group->shared && !*volume->holder)
        add(adoption, node, "activation", "shared");
    add_file_system(adoption, node, group, volume);
}

/*
 * Return whether the operating system runs from a volume of the group. Such a volume is mounted
 * before the agent starts.
 */
static bool has_system(const struct kernel_view *view, const struct lvm_group *group)
{
    for (size_t i = 0; i < group->volume_count; i++) {
        const struct kernel_mount *mount =
            kernel_mount_find(view, kernel_device_find(view, group, &group->volumes[i]));
        if (mount && storage_is_system(mount->point))
            return true;
    }
    return false;
}

/* Return whether a pacemaker resource activates the volume group, or mounts one of its volumes. */
static bool is_of_cluster(const struct adoption *adoption, const struct lvm_group *group)
{
    static const char mark[] = "value=\"";
    char value[STORAGE_PATH_SIZE];
    const char *at = adoption->resources;
    while (at && (at = strstr(at, mark))) {
        at += strlen(mark);
        snprintf(value, sizeof(value), "%.*s", (int)strcspn(at, "\""), at);
        if (!strcmp(value, group->name))
            return true;
        for (size_t i = 0; i < group->volume_count; i++)
            if (storage_is_volume(value, group->name, group->volumes[i].name) ||
                is_device(value, kernel_device_find(adoption->view, group, &group->volumes[i])))
                return true;
    }
    return false;
}

static void add_group(struct adoption *adoption, const struct lvm_group *group)
{
    if (is_of_cluster(adoption, group)) {
        fprintf(stderr, "storage: %s is left out, as a resource of the cluster has it\n",
                group->name);
        return;
    }
    if (has_system(adoption->view, group)) {
        fprintf(stderr, "storage: %s is left out, as the system runs from it\n", group->name);
        return;
    }
    if (!adoption->top) {
        const struct lys_module *module =
            ly_ctx_get_module_implemented(adoption->schema->ctx, "noria-storage");
        if (lyd_new_inner(NULL, module, "storage", 0, &adoption->top))
            adoption->failed = true;
    }
    struct lyd_node *node = add_list(adoption, adoption->top, "volume-group", group->name);
    if (group->shared)
        add(adoption, node, "lock-type", group->sanlock ? "sanlock" : "dlm");
    for (size_t i = 0; i < group->disk_count; i++)
        add_list(adoption, node, "physical-volume", group->disks[i].device);
    for (size_t i = 0; i < group->volume_count; i++)
        add_volume(adoption, node, group, &group->volumes[i]);
}

/* Read LVM's report. Return NULL if LVM is not installed or gives no usable report. */
static struct lvm_report *read_report(void)
{
    struct command tool = {0};
    command_add(&tool, "lvm", "fullreport", "--nolocking", "--readonly");
    arguments_add_all(&tool.arguments, lvm_report_options);
    struct lvm_report *report =
        tool_run(&tool, TOOL_READS_MS, NULL) ? lvm_report_read(tool.output, clock_now()) : NULL;
    if (!report && !tool.missing)
        fprintf(stderr, "storage: volume groups are left out: %s\n", tool.text);
    free(tool.output);
    return report;
}

/*
 * Read the parameters of pacemaker's resources that name a device or a volume group. Return XML
 * that the caller frees, or NULL.
 */
static char *read_resources(void)
{
    struct command tool = {0};
    command_add(&tool, "cibadmin", "--query", "--xpath",
                "//nvpair[@name='vgname' or @name='volgrpname' or @name='device']");
    if (tool_run(&tool, TOOL_READS_MS, NULL))
        return tool.output;
    if (tool.status != 105 && !tool.missing) /* 105 is CRM_EX_NOSUCH: there are no such resources */
        fprintf(stderr,
                "storage: the cluster manager does not say which volume groups are its own: %s\n",
                tool.text);
    free(tool.output);
    return NULL;
}

enum outcome storage_adopt(const struct schema *schema, struct lyd_node **tree, struct error *err)
{
    AUTO_REPORT struct lvm_report *report = read_report();
    struct kernel_view *view = report ? kernel_view_read() : NULL;
    AUTO_FREE char *resources = NULL;
    if (report && report->group_count && kernel_daemon_runs("/run/corosync.pid", "corosync"))
        resources = read_resources();
    struct adoption adoption = {.schema = schema, .view = view, .resources = resources};
    for (size_t i = 0; report && i < report->group_count; i++)
        add_group(&adoption, &report->groups[i]);
    kernel_view_free(view);
    *tree = adoption.failed ? NULL : adoption.top;
    if (!adoption.failed)
        return DONE;
    lyd_free_all(adoption.top);
    return fail(err, TAG_OPERATION_FAILED, STORAGE_TOP,
                "The volume groups of this node cannot be put into the model: %s.",
                ly_errmsg(schema->ctx) ? ly_errmsg(schema->ctx) : "there is no memory");
}
