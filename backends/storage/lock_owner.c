/*
 * Tracks which node uses a shared volume exclusively. An LVM tag names that node for the others. If
 * the node is lost, sanlock knows when its locks expire.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "backends/storage/sanlock.h"
#include "backends/storage/storage.h"

static void add_tag(const struct storage *storage, const struct storage_part *part,
                    struct command *tool, const char *option)
{
    command_add(tool, option);
    command_format(tool, LVM_HOLDER_TAG "%s:%" PRIu32, storage->host,
                   part->wide.sanlock ? part->wide.host_id : kernel_own_node());
}

void storage_lock_owner_add(const struct storage *storage, const struct storage_part *part,
                            struct command *tool)
{
    add_tag(storage, part, tool, "--addtag");
}

void storage_lock_owner_note(struct storage *storage, const struct storage_part *part,
                             const struct storage_volume *volume, bool holds)
{
    AUTO_REPORT struct lvm_report *report = storage_report_take(storage);
    const struct lvm_volume *there =
        lvm_volume_find(lvm_group_find(report, part->wide.name), volume->name);
    char text[512];
    struct command tool = {0};
    tool_add_lvm(&tool, "lvchange", &part->wide);
    command_add(&tool, "--yes");
    if (there && *there->holder) {
        command_add(&tool, "--deltag");
        command_format(&tool, LVM_HOLDER_TAG "%s:%" PRIu32, there->holder, there->holder_node);
    }
    add_tag(storage, part, &tool, holds ? "--addtag" : "--deltag");
    command_format(&tool, "%s/%s", part->wide.name, volume->name);
    /* Ignore a failure: the tag is only informational. */
    tool_do(&tool, TOOL_CHANGES_MS, &storage->ending, text);
}

/* Locks of sanlock. */

/* The seconds between lease renewals, with sanlock's defaults. */
#define RENEWAL 20

static bool look_at_host(struct storage *storage, const char *group, unsigned id,
                         struct sanlock_host *host)
{
    struct command tool = {0};
    command_add(&tool, "sanlock", "client", "host_status", "-s");
    command_format(&tool, "lvm_%s", group);
    command_add(&tool, "-D");
    bool found = tool_run(&tool, TOOL_READS_MS, &storage->ending);
    found = found && sanlock_host_read(tool.output, id, host);
    free(tool.output);
    return found;
}

/*
 * Get sanlock's record of another node. With `waits`, retry for one lease renewal period: sanlock
 * learns of other nodes only when it renews its lease, so a node that has just joined may not know
 * any yet.
 */
static bool find_host(struct storage *storage, const char *group, unsigned id, bool waits,
                      struct sanlock_host *host)
{
    for (int i = 0; !look_at_host(storage, group, id, host); i++) {
        if (!waits || i == RENEWAL || atomic_load(&storage->ending))
            return false;
        sleep(1);
    }
    return true;
}

/*
 * Wait until the other node renews its lease, or until the renewal is overdue. This shows whether
 * the other node is alive, which this node cannot know if it has only just joined.
 */
static void wait_for_renewal(struct storage *storage, const char *group, unsigned id,
                             struct sanlock_host *host)
{
    const uint64_t first = host->renewal;
    for (unsigned waited = 0; host->renewal == first && host->silence <= host->fails; waited++) {
        /* Limit the wait, because this node itself may have stalled. */
        if (waited > host->dead || atomic_load(&storage->ending))
            return;
        sleep(1);
        if (!look_at_host(storage, group, id, host))
            return;
    }
}

bool storage_lock_owner_explain(struct storage *storage, const struct storage_part *part,
                                const struct storage_volume *volume, bool waits, char text[512])
{
    struct sanlock_host host;
    if (!strstr(text, "locked by other host"))
        return false;
    AUTO_REPORT struct lvm_report *report = storage_report_read(storage, part);
    const struct lvm_volume *there =
        lvm_volume_find(lvm_group_find(report, part->wide.name), volume->name);
    const bool known = there && *there->holder && strcmp(there->holder, storage->host) != 0;
    const char *holder = known ? there->holder : "another node";
    const unsigned id = part->wide.sanlock && known ? there->holder_node : 0;
    const bool seen = id && find_host(storage, part->wide.name, id, waits, &host);
    if (seen && waits)
        wait_for_renewal(storage, part->wide.name, id, &host);
    const bool lost = seen && host.silence > host.fails;
    int length =
        lost ? snprintf(text, 512,
                        "%s/%s is locked by %s, which is lost. The agent activates it when sanlock "
                        "ends that lock, %u seconds after the loss.",
                        part->wide.name, volume->name, holder, host.dead)
             : snprintf(text, 512,
                        "%s/%s is in use on %s. Have it be inactive there first, by the volume's "
                        "list node or by the action stop of the group.",
                        part->wide.name, volume->name, holder);
    if (seen && !lost && length < 512)
        snprintf(text + length, 512 - (size_t)length,
                 " If that node is lost, sanlock ends its locks %u seconds after the loss.",
                 host.dead);
    return lost;
}
