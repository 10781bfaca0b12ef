/*
 * Detects whether keepalived's VRRP process hangs.
 *
 * keepalived reads a track_file whenever a writer closes it (trackers/track_file.c in its source).
 * So the agent opens and closes one such file each second, and inotify reports whether keepalived
 * then reads it. Unlike requesting a state dump, this costs the same for any number of instances,
 * and leaves no line in keepalived's log.
 */
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <sys/inotify.h>
#include <unistd.h>

#include "backends/vrrp/model/files.h"
#include "backends/vrrp/vrrp.h"

#define BEAT_MS 1000

/* keepalived counts as hung after this many missed heartbeats in a row. */
#define MISSED_MAX 2

bool vrrp_hangs(const struct vrrp *vrrp)
{
    return vrrp->process.pid && vrrp->heartbeat.missed >= MISSED_MAX;
}

/*
 * Return an instance whose state keepalived has reported, or NULL. keepalived has loaded such an
 * instance, and so is certain to watch its track_file.
 */
static const struct vrrp_item *find_running(const struct vrrp *vrrp)
{
    for (size_t i = 0; i < vrrp->states.count; i++)
        if (!vrrp->states.items[i].group && vrrp->states.items[i].state != VRRP_INITIALIZE)
            return &vrrp->states.items[i];
    return NULL;
}

/*
 * Send a heartbeat by opening and closing a tracked file.
 * @return Whether keepalived is now expected to read the file.
 */
static bool ask(struct vrrp *vrrp)
{
    const struct vrrp_item *item = find_running(vrrp);
    int *inotify = &vrrp->heartbeat.inotify;
    char path[PATH_MAX];
    if (!item || (*inotify < 0 && (*inotify = inotify_init1(IN_NONBLOCK | IN_CLOEXEC)) < 0))
        return false;
    snprintf(path, sizeof(path), "%s/" VRRP_ORDER ".%s", vrrp->folder, item->name);
    if (inotify_add_watch(*inotify, path, IN_CLOSE_NOWRITE) < 0)
        return false;
    const int fd = open(path, O_WRONLY | O_CLOEXEC);
    return fd >= 0 && !close(fd);
}

static void on_beat(uv_timer_t *timer)
{
    struct vrrp *vrrp = timer->data;
    struct vrrp_heartbeat *heartbeat = &vrrp->heartbeat;
    const bool hung = vrrp_hangs(vrrp);
    char events[4096];
    const bool missed = heartbeat->asked && read(heartbeat->inotify, events, sizeof(events)) <= 0;
    /* Count misses only after a first answer: a keepalived built without inotify never answers. */
    heartbeat->works |= heartbeat->asked && !missed;
    if (missed && (heartbeat->works || vrrp_process_is_stopped(&vrrp->process)))
        heartbeat->missed++;
    else
        heartbeat->missed = 0;
    heartbeat->asked = ask(vrrp);
    if (hung != vrrp_hangs(vrrp)) {
        vrrp_observe(vrrp);
        readiness_review(vrrp->backend->agent);
    }
    vrrp_leftovers_remove(vrrp);
    if (!vrrp->states.count && !heartbeat->missed)
        uv_timer_stop(timer);
}

void vrrp_heartbeat_open(struct vrrp *vrrp)
{
    vrrp->heartbeat.inotify = -1;
    uv_timer_init(vrrp->backend->loop, &vrrp->heartbeat.timer);
    vrrp->heartbeat.timer.data = vrrp;
}

void vrrp_heartbeat_wake(struct vrrp *vrrp)
{
    if (!uv_is_active((uv_handle_t *)&vrrp->heartbeat.timer))
        uv_timer_start(&vrrp->heartbeat.timer, on_beat, BEAT_MS, BEAT_MS);
}

void vrrp_heartbeat_close(struct vrrp *vrrp, void (*closed)(uv_handle_t *handle))
{
    if (vrrp->heartbeat.inotify >= 0)
        close(vrrp->heartbeat.inotify);
    uv_close((uv_handle_t *)&vrrp->heartbeat.timer, closed);
}
