/*
 * Adopts the locks of an lvmlockd that has died. Otherwise the locked volume groups could not be
 * changed until this node reboots.
 */
#include <stdio.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "backends/storage/storage.h"

/*
 * Return the value for lvmlockd's option '--adopt'. Some versions hang for ever with "1". For those
 * versions, return "0", and let LVM commands adopt the locks instead.
 */
const char *storage_adopt_option(struct storage *storage)
{
    return storage_lvmlockd_is_between(storage, LVMLOCKD_WAITS_FROM, LVMLOCKD_WAITS_TO) ? "0" : "1";
}

static bool adopt_lock(struct storage *storage, const struct storage_group *group,
                       const struct storage_volume *volume, char text[512])
{
    struct command tool = {0};
    tool_add_lvm(&tool, volume ? "lvchange" : "vgchange", group);
    command_add(&tool, "--lockopt");
    /* Older versions of LVM ignore this option. */
    command_add(&tool, volume ? "adoptlv" : "adoptls");
    if (!volume)
        command_add(&tool, "--lock-start");
    else
        command_add(&tool, volume->activation == STORAGE_SHARED ? "-asy" : "-aey");
    if (volume)
        command_format(&tool, "%s/%s", group->name, volume->name);
    else
        command_add(&tool, group->name);
    return tool_do(&tool, group->sanlock ? TOOL_WRITES_MS : TOOL_CHANGES_MS, &storage->ending,
                   text);
}

/*
 * Make sanlock leave the volume group's lockspace if no lock is held in it. 'lvmlockd --adopt 1'
 * adopts only the lockspaces in which volumes were locked. It cannot start any other lockspace
 * while sanlock is still joined to that lockspace.
 */
static bool leave_idle_lockspace(struct storage *storage, const struct storage_group *group,
                                 char text[512])
{
    char known[STORAGE_NAME_SIZE + 24], lock[STORAGE_NAME_SIZE + 16], space[STORAGE_NAME_SIZE + 16];
    AUTO_FREE char *info = tool_read(ARGUMENTS("lvmlockctl", "--info"), &storage->ending);
    AUTO_FREE char *status = tool_read(ARGUMENTS("sanlock", "client", "status"), &storage->ending);
    snprintf(known, sizeof(known), "LS sanlock lvm_%s\n", group->name);
    snprintf(lock, sizeof(lock), "\nr lvm_%s:", group->name);
    snprintf(space, sizeof(space), "\ns lvm_%s:", group->name);
    const char *line = status ? strstr(status, space) : NULL;
    bool idle = info && line && !strstr(info, known) && !strstr(status, lock);
    for (size_t i = 0; idle && i < group->volume_count; i++)
        idle = !kernel_has_volume(group->name, group->volumes[i].name);
    if (!idle)
        return true;
    struct command tool = {0};
    line += strlen("\ns ");
    command_add(&tool, "sanlock", "client", "rem_lockspace", "-s");
    command_format(&tool, "%.*s", (int)strcspn(line, " \n"), line);
    return tool_do(&tool, TOOL_WRITES_MS, &storage->ending, text);
}

static void adopt_group(struct storage *storage, const struct storage_group *group)
{
    char text[512];
    const bool adopts = group->sanlock && !strcmp(storage_adopt_option(storage), "1");
    bool fine = (!adopts || leave_idle_lockspace(storage, group, text)) &&
                adopt_lock(storage, group, NULL, text);
    for (size_t i = 0; fine && i < group->volume_count; i++)
        if (kernel_has_volume(group->name, group->volumes[i].name))
            fine = adopt_lock(storage, group, &group->volumes[i], text);
    if (!fine)
        log_error(AREA_STORAGE,
                  "%s cannot be changed before this node is restarted: the locks that lvmlockd has "
                  "left cannot be taken over: %s",
                  group->name, text);
}

void storage_adopt_locks(struct storage *storage)
{
    AUTO_SNAPSHOT struct snapshot *running = agent_running(storage->backend->agent);
    EACH_ENTRY(storage->backend->schema, running, STORAGE_GROUP, entry) {
        AUTO_GROUP struct storage_group *group = storage_group_read(storage, running, entry->node);
        if (group->shared && !group->lent && kernel_has_locks(group))
            adopt_group(storage, group);
    }
}
