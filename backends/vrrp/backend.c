/*
 * The VRRP backend.
 */
#include "backends/vrrp/backend.h"
#include "backends/vrrp/judge.h"
#include "backends/vrrp/mail_topics.h"
#include "backends/vrrp/metrics.h"
#include "backends/vrrp/mib/notifications.h"
#include "backends/vrrp/mib/tables.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "agent/core/agent.h"
#include "agent/core/sharing.h"
#include "agent/program/shutdown.h"
#include "agent/readiness/move.h"
#include "agent/replica/peers.h"
#include "agent/steering/connection_table.h"
#include "backends/vrrp/effects.h"
#include "backends/vrrp/model/area.h"
#include "backends/vrrp/model/files.h"
#include "backends/vrrp/model/sync.h"
#include "backends/vrrp/own.h"
#include "backends/vrrp/vrrp.h"
#include "backends/vrrp/watched.h"
#include "base/milliseconds.h"

static void on_changed(struct vrrp_process *process, const char *reason)
{
    struct vrrp *vrrp = process->arg;
    uv_mutex_lock(&vrrp->states.lock);
    vrrp->states.running_since = process->pid ? process->since : 0;
    vrrp->states.restarts = process->restarts;
    if (!process->pid)
        vrrp->states.object_count = 0;
    uv_mutex_unlock(&vrrp->states.lock);
    vrrp->unanswered = 0;
    vrrp->awaited = 0;
    vrrp->heartbeat.missed = 0;
    vrrp->heartbeat.asked = vrrp->heartbeat.works = false;
    vrrp->answered = milliseconds_now();
    vrrp->has_answered = false;
    vrrp->failed = reason;
    if (process->pid && process->wanted && vrrp->no_instances) /* its FIFO will say nothing */
        vrrp_process_account(process);
    if (!process->pid)
        vrrp_tell_end(vrrp);
    if (reason)
        backend_report_down(vrrp->backend, "%s", reason);
    else
        backend_report_up(vrrp->backend);
    vrrp_observe_all(vrrp);
}

/* After a boot, a node must not take the addresses with an old configuration or no connections. */
static const char *waits_with_start(void *arg)
{
    struct vrrp *vrrp = arg;
    vrrp_holds_begin(vrrp);
    if (shutdown_is_under_way(vrrp->backend->agent->options.run_dir))
        return "the node has booted again";
    if (vrrp_leftovers_serve(vrrp))
        return "a backup has had the time to take over";
    return replica_may_be_stale(vrrp->backend->agent) ? "the node has caught up with its group"
                                                      : NULL;
}

static enum outcome vrrp_operational(struct backend *backend, const struct state_request *request,
                                     struct error *err)
{
    struct vrrp *vrrp = backend->data;
    vrrp_account_wanted(vrrp);
    vrrp_states_add(&vrrp->states, request);
    vrrp_sync_add(backend->agent, request);
    return DONE;
}

/* What the agent itself finds. */

static void on_steered(void *arg, const char *const *names, size_t count)
{
    const struct vrrp *vrrp = arg;
    vrrp_own_write(vrrp, NULL);
    readiness_review(vrrp->backend->agent);
}

static void on_standing(void *arg, const char *kind, const char *name)
{
    if (!strcmp(kind, STANDING_BACKEND) || !strcmp(kind, STANDING_VOLUME))
        vrrp_own_write(arg, NULL);
    if (!strcmp(kind, STANDING_PRIORITY_LIMIT))
        vrrp_orders_write(arg);
    if (!strcmp(kind, STANDING_GIVES_WAY))
        vrrp_orders_follow_volumes(arg, name);
    if (!strcmp(kind, STANDING_TABLE))
        vrrp_holds_review(arg);
}

/* Start and stop. */

static void vrrp_free(struct vrrp *vrrp)
{
    snapshot_unref(vrrp->running);
    vrrp_memo_clear(&vrrp->memo);
    vrrp_dump_clear(&vrrp->dump);
    uv_mutex_destroy(&vrrp->states.lock);
    free(vrrp->states.items);
    free(vrrp->states.objects);
    node_addresses_clear(&vrrp->states.links);
    free(vrrp->folder);
    free(vrrp);
}

static enum outcome make_folder(struct vrrp *vrrp, struct error *err)
{
    vrrp->folder = xformat("%s/vrrp", vrrp->backend->agent->options.run_dir);
    if ((mkdir(vrrp->folder, 0700) && errno != EEXIST) || !vrrp_fifo_open(vrrp))
        return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot use the folder %s: %s.", vrrp->folder,
                    strerror(errno));
    return DONE;
}

static struct vrrp *vrrp_new(struct backend *backend, const struct snapshot *running)
{
    struct vrrp *vrrp = xcalloc(1, sizeof(*vrrp));
    vrrp->backend = backend;
    vrrp->running = snapshot_ref(running);
    uv_mutex_init(&vrrp->states.lock);
    vrrp_observe_open(vrrp);
    vrrp_listener_open(vrrp);
    vrrp_heartbeat_open(vrrp);
    uv_timer_init(backend->loop, &vrrp->patience);
    vrrp->follower = (struct steering_follower){.changed = on_steered, .arg = vrrp};
    vrrp->standing = (struct standing_follower){.changed = on_standing, .arg = vrrp};
    vrrp->alive = vrrp->kept.fd = -1;
    vrrp->process = (struct vrrp_process){
        .loop = backend->loop, .changed = on_changed, .waits = waits_with_start, .arg = vrrp};
    return vrrp;
}

static enum outcome vrrp_start(struct backend *backend, const struct snapshot *running,
                               struct error *err)
{
    struct vrrp_text text = {0};
    struct vrrp *vrrp = vrrp_new(backend, running);
    enum outcome outcome = make_folder(vrrp, err);
    if (outcome == DONE)
        outcome = vrrp_text_make(vrrp, running, &text, err);
    if (outcome != DONE) /* the agent does not start: what is on its loop is left to its end */
        return outcome;
    vrrp_guard_open(vrrp);
    notify_fifos_open(backend, &vrrp_fifo_list, running, &vrrp->copies);
    vrrp->process.folder = vrrp->folder;
    vrrp_process_open(&vrrp->process);
    vrrp_account_open(vrrp);
    vrrp_removals_open(vrrp);
    backend->data = vrrp;
    vrrp_note_configured(vrrp);
    vrrp_holds_open(vrrp);
    vrrp_orders_open(vrrp);
    steering_follow(backend->agent, &vrrp->follower);
    standing_follow(backend->agent, &vrrp->standing);
    vrrp->alive = vrrp_own_hold(vrrp->folder);
    if (vrrp->alive < 0)
        log_error(AREA_VRRP, "cannot lock %s/" VRRP_ALIVE ": %s", vrrp->folder, strerror(errno));
    if (!vrrp_obey(vrrp, running, &text, NULL))
        backend_report_down(backend, "cannot write %s/" VRRP_CONFIGURATION ": %s", vrrp->folder,
                            strerror(errno));
    vrrp_text_clear(&text);
    return DONE;
}

static void on_closed(uv_handle_t *handle)
{
    struct vrrp *vrrp = handle->data;
    if (!--vrrp->handles)
        vrrp_free(vrrp);
}

static void on_process_closed(void *arg)
{
    struct vrrp *vrrp = arg;
    if (!--vrrp->handles)
        vrrp_free(vrrp);
}

static void vrrp_stop(struct backend *backend)
{
    struct vrrp *vrrp = backend->data;
    orders_close(vrrp->orders);
    vrrp_orders_write(vrrp); /* The last orders may still wait for vrrp_holds_review(). */
    move_set_engine(backend->agent, SERVICE_INSTANCE, NULL);
    backend->data = NULL;
    steering_unfollow(backend->agent, &vrrp->follower);
    standing_unfollow(backend->agent, &vrrp->standing);
    readiness_unfollow(backend->agent, &vrrp->readiness);
    if (vrrp->alive >= 0)
        close(vrrp->alive);
    vrrp_leftovers_close(vrrp);
    vrrp_removals_close(vrrp);
    vrrp_guard_close(vrrp);
    vrrp->handles = 10;
    vrrp->patience.data = vrrp;
    uv_close((uv_handle_t *)&vrrp->patience, on_closed);
    vrrp_heartbeat_close(vrrp, on_closed);
    vrrp_process_close(&vrrp->process, on_process_closed);
    vrrp_fifo_close(vrrp, on_closed);
    vrrp_listener_close(vrrp, on_closed);
    uv_close((uv_handle_t *)&vrrp->watch, on_closed);
    uv_close((uv_handle_t *)&vrrp->account_due, on_closed);
    uv_close((uv_handle_t *)&vrrp->holds, on_closed);
    uv_close((uv_handle_t *)&vrrp->again, on_closed);
}

static const char *const claims[] = {VRRP_TOP, NULL};

static const char *const objects[] = {VRRP_INSTANCE, VRRP_GROUP, VRRP_STATIC, NULL};

static const struct backend_operation operations[] = {
    {.path = VRRP_INSTANCE "/fail-over", .run = vrrp_fail_over},
    {.path = VRRP_INSTANCE "/override-priority", .run = vrrp_override_priority},
    {.path = VRRP_INSTANCE "/resume", .run = vrrp_resume},
    {0},
};

struct log_area vrrp_area = {.name = "vrrp"};

static const struct yang_module modules[] = {{.name = "noria-vrrp"}, {.name = NULL}};

static const struct sharing_rule sharing[] = {
    {.path = VRRP_INSTANCE, .exclusive = vrrp_instance_exclusive},
    {.path = VRRP_STATIC, .local = true},
    {.path = VRRP_TOP "/static-route", .local = true},
    {.path = VRRP_TOP "/static-rule", .local = true},
    {.path = NULL},
};

const struct backend_ops vrrp_backend = {
    .name = VRRP_BACKEND,
    .summary = "addresses that move, by keepalived",
    .claims = claims,
    .sharing = sharing,
    .conditions = &vrrp_conditions,
    .objects = objects,
    .operations = operations,
    .preview = &vrrp_effects,
    .watch = vrrp_watched,
    .modules = modules,
    .log_area = AREA_VRRP,
    .metrics = vrrp_metrics,
    .tables = vrrp_tables,
    .notifications = vrrp_notifications,
    .foreign_notifications = vrrp_foreign_notifications,
    .mail_topics = vrrp_mail_topics,
    .start = vrrp_start,
    .prepare = vrrp_prepare,
    .apply = vrrp_apply,
    .revert = vrrp_revert,
    .release = vrrp_release,
    .operational = vrrp_operational,
    .stop = vrrp_stop,
};
