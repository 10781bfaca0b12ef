/*
 * keepalived's account of itself: asked for after a take-over, and when somebody reads counters.
 */
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "backends/vrrp/keepalived/record.h"
#include "backends/vrrp/lost_files.h"
#include "backends/vrrp/model/area.h"
#include "backends/vrrp/model/files.h"
#include "backends/vrrp/moves.h"
#include "backends/vrrp/vrrp.h"
#include "base/file.h"
#include "base/milliseconds.h"

#define FILE_MAX ((size_t)16 << 20)

/* Counters that are read are no older. */
#define FRESH_NS (UINT64_C(5) * 1000000000)

/* So often one is asked for in any case: errors are to be told though nobody looks. */
#define DUE_MS 10000

/* An account that is no older was asked for because of a change that goes on. */
#define RECENT_NS (UINT64_C(2) * 1000000000)

/* For so long after a reload, a record may still show the former configuration. */
#define RELOAD_MS 5000

/*
 * What was counted before. An account of just now may have been in the middle of what is to be
 * explained: then it is the one before it.
 */
static struct vrrp_counters before_of(struct vrrp_item *item)
{
    uint64_t now = uv_hrtime();
    if (now - item->counted_at > RECENT_NS)
        item->earlier = item->counters;
    item->counted_at = now;
    return item->earlier;
}

/*
 * Return whether a dump may be older than the FIFO's last line. The next dump cannot be, because
 * this one is removed after that line was read.
 */
static bool may_be_stale(struct vrrp_item *item, const struct vrrp_dumped *dumped)
{
    const bool notified = item->notified;
    item->notified = false;
    return notified && item->state != dumped->state;
}

/* Return after how much silence a backup has to take over. It goes by its master's interval. */
static int64_t find_overdue_ms(const struct vrrp *vrrp, const struct lyd_node *node,
                               const struct vrrp_dumped *dumped)
{
    const struct lyd_node *top = lookup_container(vrrp->backend->schema, vrrp->running, VRRP_TOP);
    return MAX(vrrp_down_ms(node),
               dumped->master_interval_ms *
                   (int64_t)(leaf_number(node, "down-timer-advertisements") + 1)) +
           (int64_t)vrrp_microseconds(top, "startup-delay") / 1000;
}

/* A backup that wants to be master only waits for the other instances of its sync group. */
static void note_silence(struct vrrp *vrrp, struct vrrp_item *item,
                         const struct vrrp_dumped *dumped)
{
    const int64_t now = milliseconds_now();
    if (dumped->state != VRRP_BACKUP || dumped->wanted == VRRP_MASTER ||
        item->quiet_since <= item->changed_at ||
        dumped->counters.advertisements_received != item->counters.advertisements_received) {
        item->quiet_since = now;
        item->overdue_dumps = 0;
    } else if (now - item->quiet_since > find_overdue_ms(vrrp, item->node, dumped)) {
        vrrp->stale_dump |= !item->overdue_dumps++;
    }
}

/* The reading of one dump. */
struct reading {
    struct vrrp *vrrp;
    struct node_addresses *links;
};

static void take(const struct vrrp_dumped *dumped, void *arg)
{
    const struct reading *reading = arg;
    struct vrrp *vrrp = reading->vrrp;
    enum vrrp_state before;
    struct vrrp_item *known = vrrp_states_find(&vrrp->states, false, dumped->name, false);
    if (known && may_be_stale(known, dumped)) {
        vrrp->stale_dump = true;
        return;
    }
    if (known)
        note_silence(vrrp, known, dumped);
    bool counted = known && known->counted;
    struct vrrp_counters counters = counted ? before_of(known) : (struct vrrp_counters){0};
    unsigned long long errors = counted ? known->counters.ttl_errors : 0;
    struct vrrp_item *item = vrrp_states_take_dumped(&vrrp->states, dumped, &before);
    if (item)
        vrrp_tell(vrrp, item, before);
    if (item && before == VRRP_BACKUP) /* it was faster than the FIFO */
        vrrp_masters_changed(vrrp, item);
    counters.ttl_errors = errors;
    vrrp_masters_counted(vrrp, dumped, counted ? &counters : NULL, reading->links);
}

/* The state of a group is that of its members, of which the account has nothing. */
static void take_group(struct vrrp *vrrp, const struct lyd_node *group)
{
    struct vrrp_notice notice = {.group = true, .state = VRRP_INITIALIZE, .priority = -1};
    enum vrrp_state before;
    CHILDREN(group, "member", member) {
        const struct vrrp_item *item =
            vrrp_states_find(&vrrp->states, false, lyd_get_value(member), false);
        if (item && item->state != VRRP_INITIALIZE)
            notice.state = item->state;
    }
    strncpy(notice.name, leaf_value(group, "name"), sizeof(notice.name) - 1);
    struct vrrp_item *changed = vrrp_states_take(&vrrp->states, &notice, &before);
    if (changed)
        vrrp_tell(vrrp, changed, before);
}

static void take_groups(struct vrrp *vrrp)
{
    EACH_ENTRY(vrrp->backend->schema, vrrp->running, VRRP_GROUP, entry)
        take_group(vrrp, entry->node);
}

static char *read_own(const struct vrrp *vrrp, const char *name, size_t *size)
{
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/%s", vrrp->folder, name);
    return file_read_at(AT_FDCWD, path, FILE_MAX, size);
}

static void remove_own(const struct vrrp *vrrp, const char *name)
{
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/%s", vrrp->folder, name);
    unlink(path);
}

/* It was asked for before the account, so it is whole when that is. */
static void take_record(struct vrrp *vrrp)
{
    size_t size;
    char *data = read_own(vrrp, VRRP_RECORD, &size);
    if (data) {
        vrrp_states_take_record(&vrrp->states, data, size);
        vrrp->process.recorded = vrrp_record_is_whole(data, size) && vrrp->process.pid &&
                                 !vrrp->process.reload_due &&
                                 uv_now(vrrp->backend->loop) > vrrp->process.settled + RELOAD_MS;
        remove_own(vrrp, VRRP_RECORD);
    }
    free(data);
}

static void note_answer(struct vrrp *vrrp)
{
    if (vrrp->unanswered >= VRRP_UNANSWERED_MAX)
        backend_report_up(vrrp->backend);
    vrrp->unanswered = 0;
    vrrp->awaited = 0;
    vrrp->answered = milliseconds_now();
    vrrp->has_answered = true;
    for (size_t i = 0; i < vrrp->states.count; i++) { /* the record names what has failed */
        struct vrrp_item *item = &vrrp->states.items[i];
        vrrp_note_fault(vrrp, item, item->fault_may_pass);
        vrrp_tell_master_elsewhere(vrrp, item);
    }
    vrrp_observe_all(vrrp);
    vrrp_lost_files_recover(vrrp);
}

/*
 * Without instances, keepalived writes no dump, so the record is its answer. The VRRP process
 * writes the record even while its parent is stopped.
 */
static void take_record_as_answer(struct vrrp *vrrp)
{
    size_t size;
    char *data = read_own(vrrp, VRRP_RECORD, &size);
    if (data && vrrp_record_is_whole(data, size)) {
        take_record(vrrp);
        if (vrrp->process.pid && !vrrp_process_is_stopped(&vrrp->process))
            note_answer(vrrp);
    }
    free(data);
}

/* The file is written piece by piece: what is not whole comes again. */
static void on_file(uv_fs_event_t *watch, const char *name, int events, int status)
{
    struct vrrp *vrrp = watch->data;
    size_t size;
    if (name && vrrp->no_instances && !strcmp(name, VRRP_RECORD))
        take_record_as_answer(vrrp);
    if (!name || strcmp(name, VRRP_DUMP) != 0)
        return;
    char *data = read_own(vrrp, VRRP_DUMP, &size);
    vrrp_fifo_read(vrrp); /* Lines from before the dump must not undo it later. */
    vrrp->stale_dump = false;
    CLEANUP(node_addresses_clear) struct node_addresses links = {0};
    if (data && vrrp_dump_read(&vrrp->dump, data, size, take, &(struct reading){vrrp, &links})) {
        remove_own(vrrp, VRRP_DUMP);
        take_groups(vrrp);
        take_record(vrrp);
        note_answer(vrrp);
        if (vrrp->stale_dump)
            vrrp_process_account_soon(&vrrp->process);
    }
    free(data);
}

static void on_due(uv_timer_t *timer)
{
    struct vrrp *vrrp = timer->data;
    vrrp_removals_take(vrrp);
    if (vrrp->process.pid && ++vrrp->unanswered == VRRP_UNANSWERED_MAX)
        backend_report_down(
            vrrp->backend,
            "keepalived (process %d) has not answered for %d s, so that states may be old: look "
            "whether it hangs, and whether %s is full; if it is killed, noriad starts it again",
            (int)vrrp->process.pid, VRRP_UNANSWERED_MAX * DUE_MS / 1000, vrrp->folder);
    if (vrrp->process.pid)
        vrrp_account_wanted(vrrp);
    vrrp_process_look_for_foreign(&vrrp->process);
    vrrp_observe(vrrp);
}

void vrrp_account_open(struct vrrp *vrrp)
{
    uv_timer_init(vrrp->backend->loop, &vrrp->account_due);
    vrrp->account_due.data = vrrp;
    uv_timer_start(&vrrp->account_due, on_due, DUE_MS, DUE_MS);
    uv_fs_event_init(vrrp->backend->loop, &vrrp->watch);
    vrrp->watch.data = vrrp;
    if (uv_fs_event_start(&vrrp->watch, on_file, vrrp->folder, 0))
        log_error(AREA_VRRP, "cannot watch %s: counters stay unknown", vrrp->folder);
}

static void ask(void *arg)
{
    struct vrrp *vrrp = arg;
    vrrp_process_account(&vrrp->process);
    if (vrrp->awaited || !vrrp->process.pid || vrrp->backend->agent->ending)
        return;
    vrrp->awaited = milliseconds_now();
    vrrp_observe(vrrp);
}

void vrrp_account_wanted(struct vrrp *vrrp)
{
    uint64_t now = uv_hrtime();
    uv_mutex_lock(&vrrp->states.lock);
    bool old = !vrrp->states.asked || now - vrrp->states.asked > FRESH_NS;
    if (old)
        vrrp->states.asked = now;
    uv_mutex_unlock(&vrrp->states.lock);
    if (old)
        agent_post(vrrp->backend->agent, ask, vrrp);
}

bool vrrp_account_since(struct vrrp *vrrp, uint64_t since)
{
    uv_mutex_lock(&vrrp->states.lock);
    const bool old = vrrp->states.asked < since;
    if (old)
        vrrp->states.asked = uv_hrtime();
    uv_mutex_unlock(&vrrp->states.lock);
    if (old)
        ask(vrrp);
    return !vrrp->awaited || milliseconds_now() - vrrp->awaited > VRRP_LATE_MS;
}
