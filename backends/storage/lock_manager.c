/*
 * Starts the lock manager's daemons: first dlm_controld or sanlock, and then lvmlockd. Mounted file
 * systems need these daemons, so they outlive the agent.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "backends/storage/storage.h"
#include "base/systemd.h"

#define WDMD_PID "/run/wdmd/wdmd.pid"
#define SANLOCK_PID "/run/sanlock/sanlock.pid"
#define LVMLOCKD_PID "/run/lvmlockd.pid"

/* A starting daemon is polled up to TRIES times, every TRY_MS milliseconds. */
#define TRIES 150
#define TRY_MS 200

bool storage_runs_dlm(void)
{
    return kernel_daemon_runs(STORAGE_DLM_PID, "dlm_controld");
}

bool storage_runs_lvmlockd(void)
{
    return kernel_daemon_runs(LVMLOCKD_PID, "lvmlockd");
}

bool storage_runs_sanlock(void)
{
    return kernel_daemon_runs(SANLOCK_PID, "sanlock");
}

void storage_daemons_read(bool sanlock, enum kernel_daemon *manager, enum kernel_daemon *lvmlockd)
{
    *manager = sanlock ? kernel_daemon_read(SANLOCK_PID, "sanlock")
                       : kernel_daemon_read(STORAGE_DLM_PID, "dlm_controld");
    *lvmlockd = kernel_daemon_read(LVMLOCKD_PID, "lvmlockd");
}

static bool runs_wdmd(void)
{
    return kernel_daemon_runs(WDMD_PID, "wdmd");
}

bool storage_lvmlockd_is_between(struct storage *storage, const char *first, const char *last)
{
    char version[32] = "";
    AUTO_FREE char *output = tool_read(ARGUMENTS("lvmlockd", "--version"), &storage->ending);
    if (output)
        sscanf(output, "lvmlockd version: %31[0-9.]", version);
    return strverscmp(version, first) >= 0 && strverscmp(version, last) <= 0;
}

/* These versions fail to release the group's leases, and then wait for sanlock to drop them. */
bool storage_can_destroy_group(struct storage *storage, const struct storage_group *group,
                               char text[512])
{
    if (!group->sanlock || !storage_lvmlockd_is_between(storage, "2.03.31", "2.03.32"))
        return true;
    snprintf(text, 512,
             "The volume group %s cannot be destroyed: with sanlock, vgremove hangs in this "
             "version of LVM. Remove the group with when-removed keep-data. When no node uses the "
             "group any more, run 'wipefs --all' on its disks.",
             group->name);
    return false;
}

/* Configuration. */

const struct lyd_node *storage_lock_manager(const struct schema *schema,
                                            const struct snapshot *running)
{
    const struct lyd_node *top = lookup_container(schema, running, STORAGE_TOP);
    return child_node(top, "lock-manager");
}

static bool has_lock_type(const struct schema *schema, const struct snapshot *running,
                          const char *type)
{
    EACH_ENTRY(schema, running, STORAGE_GROUP, entry)
        if (!strcmp(leaf_value(entry->node, "lock-type"), type))
            return true;
    return false;
}

bool storage_is_shared(const struct schema *schema, const struct snapshot *running)
{
    return has_lock_type(schema, running, "dlm");
}

bool storage_has_sanlock(const struct schema *schema, const struct snapshot *running)
{
    return has_lock_type(schema, running, "sanlock");
}

unsigned storage_host_id(const struct storage *storage, const struct snapshot *running)
{
    const struct lyd_node *node = storage_lock_manager(storage->backend->schema, running);
    return leaf_number(lookup_child(node, "host", storage->host), "id");
}

/* Exit status of 'corosync-quorumtool -s' without quorum. */
#define NOT_QUORATE 2

bool storage_has_quorum(struct storage *storage)
{
    struct command tool = {0};
    command_add(&tool, "corosync-quorumtool", "-s");
    tool_run(&tool, TOOL_READS_MS, &storage->ending);
    const bool lacks = tool.status == NOT_QUORATE;
    free(tool.output);
    return !lacks;
}

/* Starting the daemons. */

static bool run(struct storage *storage, const char *const *arguments, char text[512])
{
    struct command tool = {0};
    arguments_add_all(&tool.arguments, arguments);
    return tool_do(&tool, TOOL_CHANGES_MS, &storage->ending, text);
}

static bool wait_until(const struct storage *storage, bool (*runs)(void))
{
    for (int i = 0; i < TRIES && !runs() && !atomic_load(&storage->ending); i++)
        usleep(TRY_MS * 1000);
    return runs();
}

static bool start(struct storage *storage, const char *const *service, const char *const *program,
                  bool (*runs)(void), char text[512])
{
    if (runs())
        return true;
    if (!run(storage, has_systemd() ? service : program, text))
        return false;
    if (wait_until(storage, runs))
        return true;
    snprintf(text, 512, "%s was started and ended. Its messages are in the system's log.",
             program[0]);
    return false;
}

static bool runs_corosync(void)
{
    return kernel_daemon_runs("/run/corosync.pid", "corosync");
}

/* dlm_controld tells the kernel this node's address some time after it has written its PID file. */
static bool dlm_is_ready(void)
{
    return storage_runs_dlm() && kernel_own_node();
}

/*
 * Until dlm_controld is ready, the kernel refuses lockspaces. 'vgchange --lock-start' succeeds all
 * the same, and the next LVM command fails "due to failed lock".
 */
static bool wait_for_dlm(const struct storage *storage, char text[512])
{
    if (wait_until(storage, dlm_is_ready))
        return true;
    snprintf(text, 512,
             "dlm_controld has not joined the cluster. Its messages are in the system's log.");
    return false;
}

static bool start_lvmlockd(struct storage *storage, const char *const *service, const char *locks,
                           char text[512])
{
    if (storage_runs_lvmlockd())
        return true;
    const char *const program[] = {
        "lvmlockd", "--gl-type", locks, "--adopt", storage_adopt_option(storage), NULL};
    if (!start(storage, service, program, storage_runs_lvmlockd, text))
        return false;
    storage_adopt_locks(storage);
    return true;
}

bool storage_can_renew_dlm(void)
{
    return !kernel_has_lockspaces() && has_systemd();
}

/*
 * Write dlm.conf. Restart dlm_controld if it has read an older version of the file and holds no
 * locks. That happens if the distribution's package has started the daemon before the file was
 * written.
 */
static bool configure_dlm(struct storage *storage, char text[512])
{
    static const char *const again[] = {"systemctl", "try-restart", "dlm.service", NULL};
    return storage_fencing_write(storage, text) &&
           (!storage_runs_dlm() || storage_fencing_is_in_force(storage) ||
            !storage_can_renew_dlm() || run(storage, again, text));
}

/*
 * Start wdmd, sanlock and lvmlockd. wdmd is sanlock's watchdog, which resets a node that cannot
 * renew its locks.
 */
static bool start_sanlock(struct storage *storage, char text[512])
{
    static const char *const services[] = {"systemctl", "start", "sanlock.service",
                                           "lvmlockd.service", NULL};
    static const char *const wdmd[] = {"wdmd", NULL}, *const sanlock[] = {"sanlock", "daemon",
                                                                          NULL};
    mkdir("/run/lvm", 0700);
    return (has_systemd() || start(storage, services, wdmd, runs_wdmd, text)) &&
           start(storage, services, sanlock, storage_runs_sanlock, text) &&
           start_lvmlockd(storage, services, "sanlock", text);
}

bool storage_daemons_start(struct storage *storage, bool with_sanlock, char text[512])
{
    static const char *const dlm_service[] = {"systemctl", "start", "dlm.service", NULL};
    static const char *const dlm[] = {"dlm_controld", NULL};
    static const char *const lvmlockd_service[] = {"systemctl", "start", "lvmlockd.service", NULL};
    static const char *const module[] = {"modprobe", "dlm", NULL};
    static const char *const mount[] = {"mount", "-t", "configfs", "none", "/sys/kernel/config",
                                        NULL};
    if (with_sanlock)
        return start_sanlock(storage, text);
    if (dlm_is_ready() && storage_runs_lvmlockd() && storage_fencing_is_written(storage) &&
        (storage_fencing_is_in_force(storage) || !storage_can_renew_dlm()))
        return true;
    if (!wait_until(storage, runs_corosync)) {
        snprintf(text, 512,
                 "A shared volume group needs corosync, which does not run on this node. Configure "
                 "the cluster first.");
        return false;
    }
    /*
     * dlm_controld refuses to start while the kernel still has the lockspaces of a dlm_controld
     * that has died.
     */
    if (!storage_runs_dlm() && kernel_has_lockspaces()) {
        snprintf(text, 512, "dlm_controld has ended while there were locks. Restart this node.");
        return false;
    }
    /* With systemd, the units load the dlm module and mount configfs themselves. */
    if (!has_systemd() && access("/sys/kernel/dlm", F_OK) && !run(storage, module, text))
        return false;
    if (!has_systemd() && access("/sys/kernel/config/dlm", F_OK) && !run(storage, mount, text))
        return false;
    mkdir("/run/lvm", 0700);
    return configure_dlm(storage, text) &&
           start(storage, dlm_service, dlm, storage_runs_dlm, text) &&
           wait_for_dlm(storage, text) && start_lvmlockd(storage, lvmlockd_service, "dlm", text);
}
