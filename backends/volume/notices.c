/*
 * Events and log lines of the volume backend.
 */
#include <string.h>

#include "agent/core/agent.h"
#include "agent/event/builder.h"
#include "agent/readiness/readiness.h"
#include "backends/volume/volume.h"
#include "base/clock.h"

static struct lyd_node *begin(const struct volume *volume, const char *name, const char *resource)
{
    struct lyd_node *notice = notice_new(volume->backend->agent, "noria-volume", name);
    notice_add(notice, "resource", resource);
    return notice;
}

/* Return the configured name of the node that a change is about: the peer, or else this node. */
static const char *peer_of(const struct volume *volume, const struct drbd_change *change)
{
    const struct lyd_node *node = volume_node_of(volume, change->resource->name);
    return change->connection ? volume_peer_name(node, volume->node, change->connection->name)
                              : volume->node;
}

/* Verifications. */

void volume_notify_verified(const struct volume *volume, const struct drbd_change *change,
                            uint64_t differences)
{
    struct lyd_node *notice = begin(volume, "volume-verified", change->resource->name);
    notice_add_number(notice, "volume", change->volume);
    notice_add(notice, "peer", peer_of(volume, change));
    notice_add_number(notice, "differences", differences);
    event_emit(volume->backend->agent, notice);
}

/* Changes. */

static struct lyd_node *about_volume(const struct volume *volume, const struct drbd_change *change,
                                     const char *name, const char *node)
{
    struct lyd_node *notice = begin(volume, name, change->resource->name);
    notice_add_number(notice, "volume", change->volume);
    notice_add(notice, node, peer_of(volume, change));
    return notice;
}

/*
 * Mark a disk as lost when its state becomes Diskless, unless the agent itself has detached the
 * disk for a commit that configures a different one.
 */
static void follow_disk(struct volume *volume, struct volume_runtime *runtime,
                        const struct drbd_change *change)
{
    struct volume_disk *disk = volume_disk_find(runtime, change->volume);
    if (disk && !disk->changed && !strcmp(change->after, "Diskless"))
        volume_disk_lose(volume, disk);
}

static void log_change(const struct volume *volume, const struct drbd_change *change)
{
    const char *name = change->resource->name, *peer = peer_of(volume, change);
    switch (change->news) {
    case DRBD_NEWS_ROLE:
        log_notice(AREA_VOLUME, "%s: from %s to %s", name, change->before, change->after);
        break;
    case DRBD_NEWS_CONNECTION:
        log_notice(AREA_VOLUME, "%s: connection to %s from %s to %s", name, peer, change->before,
                   change->after);
        break;
    case DRBD_NEWS_DISK:
    case DRBD_NEWS_PEER_DISK:
        log_notice(AREA_VOLUME, "%s/%u: disk of %s from %s to %s", name, change->volume, peer,
                   change->before, change->after);
        break;
    case DRBD_NEWS_REPLICATION:
        log_notice(AREA_VOLUME, "%s/%u: replication to %s from %s to %s", name, change->volume,
                   peer, change->before, change->after);
        break;
    case DRBD_NEWS_SUSPENDED:
        break;
    }
}

/* A node in maintenance comes and goes with its disks. A disk that fails also raises an alarm. */
static bool is_planned(const struct volume *volume, const struct drbd_change *change)
{
    struct agent *agent = volume->backend->agent;
    return readiness_in_maintenance(agent) ||
           readiness_member_in_maintenance(agent, peer_of(volume, change));
}

/*
 * Emit the event before logging, because logging can block on a slow disk or a slow reader of the
 * log.
 */
void volume_notify_change(void *arg, const struct drbd_change *change)
{
    struct volume *volume = arg;
    const char *name = change->resource->name;
    struct volume_runtime *runtime = volume_runtime_find(volume, name);
    struct lyd_node *notice = NULL;
    if (!runtime || change->news == DRBD_NEWS_SUSPENDED)
        /*
         * Ignore a resource that the agent does not manage, and suspended I/O, which an alarm
         * reports.
         */
        return;
    switch (change->news) {
    case DRBD_NEWS_ROLE:
        notice = begin(volume, "volume-role-change", name);
        runtime->settled = false;
        break;
    case DRBD_NEWS_CONNECTION:
        notice = begin(volume, "volume-connection-change", name);
        notice_add(notice, "peer", peer_of(volume, change));
        break;
    case DRBD_NEWS_DISK:
    case DRBD_NEWS_PEER_DISK:
        notice = about_volume(volume, change, "volume-disk-change", "node");
        if (change->news == DRBD_NEWS_DISK)
            follow_disk(volume, runtime, change);
        if (runtime->disk_count > 1 && !strcmp(change->after, "UpToDate"))
            runtime->settled = false; /* A newly added volume may just have received its data. */
        break;
    case DRBD_NEWS_REPLICATION:
        notice = about_volume(volume, change, "volume-replication-change", "peer");
        volume_verification_update(volume, change);
        if (!strcmp(change->after, "Off"))
            runtime->parted = clock_now();
        break;
    case DRBD_NEWS_SUSPENDED:
        break;
    }
    notice_add(notice, "state", change->after);
    notice_add(notice, "former-state", change->before);
    event_emit_planned(volume->backend->agent, notice, is_planned(volume, change));
    log_change(volume, change);
}
